package io.millrace.toolkit.load.checkout;

import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.load.client.LoadClients;
import io.millrace.toolkit.load.client.LoadShape;
import io.millrace.toolkit.load.client.Tally;
import io.millrace.toolkit.load.client.Verdict;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/// The clients of a checkout load, each on its own thread.
public final class Checkout implements LoadClients {
  private final Map<String, Object> config;
  private final LoadShape shape;
  private final Account account;
  private final OrderSource source;
  private final List<Worker> workers = new ArrayList<>();
  private final List<Runnable> closers = new ArrayList<>();
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final ExecutorService executor;
  private final AtomicReference<@Nullable Exception> failure = new AtomicReference<>();
  private Future<?> sending = CompletableFuture.completedFuture(null);

  /// Starts to connect.
  ///
  /// @param config the properties of a Kafka client
  public Checkout(Map<String, Object> config, LoadShape shape, String orders, String invoices) {
    this.config = config;
    this.shape = shape;
    account = new Account(shape.partitions(), shape.recordBytes());
    // The source, the reader of invoices, and the workers each start one thread here.
    executor = Executors.newFixedThreadPool(shape.consumers() + 2, this::newThread);
    try {
      var producer = producer(Map.of());
      source = new OrderSource(producer, orders, shape.partitions(), account, this::onFailure);
      submit(() -> producer.partitionsFor(orders));
      var reader = consumer(Map.of());
      submit(() -> readInvoices(reader, invoices));
      for (int number = 0; number < shape.consumers(); number++) {
        Worker worker = worker(LoadShape.groupId(orders, 0), number, invoices);
        workers.add(worker);
        submit(() -> worker.run(orders));
      }
    } catch (KafkaException e) {
      close();
      throw Failures.of("starting the clients", e);
    }
  }

  private Worker worker(String group, int number, String invoices) {
    Map<String, Object> settings = new HashMap<>(Map.of("group.id", group));
    if (shape.commitIntervalMs() == 0) {
      settings.put("max.poll.records", 1);
    }
    var producer = producer(Map.of("transactional.id", group + "-" + number));
    return new Worker(consumer(settings), producer, invoices, shape.commitIntervalMs());
  }

  private KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(config);
    all.putAll(settings);
    var producer = new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
    closers.add(() -> producer.close(Duration.ZERO));
    return producer;
  }

  private KafkaConsumer<byte[], byte[]> consumer(Map<String, Object> settings) {
    Map<String, Object> all = new HashMap<>(config);
    all.putAll(settings);
    all.put("group.protocol", "classic");
    all.put("enable.auto.commit", false);
    all.put("auto.offset.reset", "earliest");
    all.put("isolation.level", "read_committed");
    all.put("allow.auto.create.topics", false);
    var consumer =
        new KafkaConsumer<>(all, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    closers.add(() -> consumer.close(CloseOptions.timeout(Duration.ZERO)));
    return consumer;
  }

  private void readInvoices(KafkaConsumer<byte[], byte[]> reader, String invoices) {
    reader.assign(
        IntStream.range(0, shape.partitions())
            .mapToObj(partition -> new TopicPartition(invoices, partition))
            .toList());
    while (true) {
      for (var invoice : reader.poll(Duration.ofSeconds(1))) {
        account.onInvoice(invoice.partition(), invoice.value(), System.nanoTime());
      }
    }
  }

  private Thread newThread(Runnable task) {
    Thread thread = Thread.ofPlatform().daemon().name("checkout-" + threads.size()).unstarted(task);
    threads.add(thread);
    return thread;
  }

  private Future<?> submit(Runnable task) {
    return executor.submit(() -> {
      try {
        task.run();
      } catch (RuntimeException e) {
        onFailure(e);
      }
    });
  }

  private void onFailure(Exception error) {
    // Closing interrupts the clients.
    if (!executor.isShutdown()) {
      failure.compareAndSet(null, error);
    }
  }

  private void requireNoFailure() {
    if (failure.get() instanceof Exception error) {
      throw Failures.of("a client of the checkout", error);
    }
  }

  @Override
  public long unready() {
    requireNoFailure();
    return workers.stream().filter(worker -> worker.assignedPartitions == 0).count();
  }

  @Override
  public void start(double rate, long orders) {
    sending = submit(source.step(rate, orders));
  }

  @Override
  public void cancel() {
    source.cancel();
  }

  /// An invoice is read only after its offset was committed.
  @Override
  public long flushCommits() {
    return 0;
  }

  @Override
  public long commits() {
    return workers.stream().mapToLong(worker -> worker.commits.get()).sum();
  }

  @Override
  public Backlog backlog() {
    boolean hasSentAll = sending.isDone();
    boolean isWaiting = source.awaitsAcknowledgements();
    requireNoFailure();
    return new Backlog(!hasSentAll || isWaiting, isWaiting, account.lag());
  }

  @Override
  public void collect(Consumer<Tally> receiver) {
    account.collect(receiver);
  }

  @Override
  public long[] cpuNanos() {
    var bean = ManagementFactory.getThreadMXBean();
    return threads.stream().mapToLong(it -> bean.getThreadCpuTime(it.threadId())).toArray();
  }

  @Override
  public Optional<String> lastProblem() {
    return workers.stream().map(it -> it.lastProblem).filter(it -> !it.isEmpty()).findFirst();
  }

  @Override
  public Verdict verdict(boolean hasStalled) {
    return account.verdict();
  }

  @Override
  public long[] endOffsets() {
    return account.ordered();
  }

  @Override
  public synchronized void close() {
    executor.shutdownNow();
    executor.close();
    for (Runnable closer : closers) {
      try {
        closer.run();
      } catch (KafkaException _) {
        // A worker's transaction may be open. Its coordinator aborts it.
      }
    }
    closers.clear();
  }
}

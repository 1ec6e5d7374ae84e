package io.millrace.acceptance.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.TestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;

/// Constant traffic through every feature, and churn of clients, groups and topics.
final class SoakLoad implements AutoCloseable {
  /// The prefix of the topics whose size is bounded by retention or compaction.
  static final String BOUNDED = "shop-bounded-";

  private static final String EXPIRING = " -p 6 -c segment.ms=120000 -c retention.ms=600000";
  private static final String WIDE = "shop-wide";
  private static final String ORDERS = BOUNDED + "orders";
  private static final String STOCK = BOUNDED + "stock";
  private static final String TIERED = BOUNDED + "tiered";
  private static final String CACHED = BOUNDED + "cached";
  private static final String JOBS = BOUNDED + "jobs";
  private static final String MIRRORED = BOUNDED + "mirrored";
  private static final String PAYLOAD = "x".repeat(1_000);

  /// Steps that threw. The load continues, because the samples stay useful.
  final List<Throwable> failures = new CopyOnWriteArrayList<>();

  private final TestCluster cluster;
  private final NodeProcess source;
  private final Clients shop;
  private final ScheduledExecutorService writers = Executors.newScheduledThreadPool(5);
  private final ScheduledExecutorService readers = Executors.newScheduledThreadPool(3);
  private final List<AutoCloseable> clients = new ArrayList<>();

  /// `topic/number` of the records that were sent and have not arrived yet.
  private final Set<String> undelivered = ConcurrentHashMap.newKeySet();

  SoakLoad(TestCluster cluster, Clients shop, NodeProcess source) {
    this.cluster = cluster;
    this.source = source;
    this.shop = closeLater(shop);
  }

  void start() {
    createResources();
    var producer = closeLater(shop.producer("linger.ms", 5));
    var remote = closeLater(source.clients().producer());
    var transactional = closeLater(shop.producer("transactional.id", "shop-orders"));
    transactional.initTransactions();
    cluster.run("topic create " + WIDE + " -p 3000").expectSuccess();
    Await.until(
        "all replicas are created",
        Duration.ofMinutes(10),
        Duration.ofSeconds(5),
        () -> cluster.run("topic describe " + WIDE).exitCode() + cluster.run("health").exitCode(),
        status -> status == 0);
    every(
        writers,
        500,
        n -> {
          Stream.of(WIDE, TIERED, CACHED, JOBS).forEach(topic -> send(producer, topic, n));
          producer.send(new ProducerRecord<>(STOCK, "item-" + n % 100, PAYLOAD));
          send(remote, MIRRORED, n);
        });
    every(writers, 1_000, n -> transact(transactional, n));
    every(writers, 15_000, this::churn);
    every(writers, 60_000, _ -> shop.readAll(TIERED));
    every(writers, 120_000, _ -> cluster.run("health"));
    consume("consumer", WIDE, MIRRORED);
    consume("classic", ORDERS, TIERED, CACHED);
    work();
  }

  private void createResources() {
    source.run("topic create " + MIRRORED + EXPIRING).expectSuccess();
    Stream.of(
            "topic create " + ORDERS + EXPIRING,
            "topic create " + JOBS + EXPIRING,
            "topic create " + CACHED + EXPIRING + " -c write.caching=true",
            "topic create " + STOCK + EXPIRING + " -c cleanup.policy=compact",
            "topic create "
                + TIERED
                + EXPIRING
                + " -c remote.storage.enable=true -c local.retention.ms=60000",
            "topic create dlq.jobs" + EXPIRING + " -c errors.deadletterqueue.group.enable=true",
            "acl allow shop all topic shop- --prefix",
            "acl allow shop all group shop- --prefix",
            "acl allow shop all transactional-id shop- --prefix",
            "quota set user shop producer_byte_rate=10000000",
            "config set group shop-workers share.auto.offset.reset=earliest share.retry.backoff.ms=1000 errors.deadletterqueue.topic.name=dlq.jobs",
            "link create soak --remote source --topics " + MIRRORED + " --execute")
        .forEach(command -> cluster.run(command).expectSuccess());
  }

  private void send(Producer<String, String> producer, String topic, long number) {
    undelivered.add(topic + "/" + number);
    producer.send(new ProducerRecord<>(topic, Long.toString(number), PAYLOAD));
  }

  private void transact(Producer<String, String> producer, long number) {
    producer.beginTransaction();
    if (number % 5 == 0) {
      Clients.get(producer.send(new ProducerRecord<>(ORDERS, "aborted", PAYLOAD)));
      producer.abortTransaction();
    } else {
      send(producer, ORDERS, number);
      producer.commitTransaction();
    }
  }

  private void consume(String protocol, String... topics) {
    var consumer = closeLater(member("shop-" + protocol, protocol));
    consumer.subscribe(List.of(topics));
    every(
        readers,
        500,
        n -> {
          for (var record : consumer.poll(Duration.ofSeconds(1))) {
            assertThat(record.key()).isNotEqualTo("aborted");
            undelivered.remove(record.topic() + "/" + record.key());
          }
          if (n % 100 == 0) {
            consumer.commitAsync();
          }
        });
  }

  /// One job in ten is retried until it becomes a dead letter.
  private void work() {
    var worker = closeLater(shop.shareConsumer("shop-workers", "fetch.max.wait.ms", 500));
    worker.subscribe(List.of(JOBS));
    every(
        readers,
        250,
        _ -> {
          for (var job : worker.poll(Duration.ofSeconds(1))) {
            undelivered.remove(JOBS + "/" + job.key());
            worker.acknowledge(
                job, job.key().endsWith("0") ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
          }
        });
  }

  /// A topic, a producer, a consumer and a group that exist for one record.
  private void churn(long number) {
    String name = "shop-churn-" + number;
    shop.create(new NewTopic(name, 2, (short) 3));
    try (var producer = shop.producer("client.id", name);
        var consumer = member(name, number % 2 == 0 ? "classic" : "consumer")) {
      Clients.get(producer.send(new ProducerRecord<>(name, PAYLOAD)));
      Clients.get(producer.send(new ProducerRecord<>(STOCK, "churn", PAYLOAD)));
      consumer.subscribe(List.of(name));
      Await.untilTrue(name + " is read", () -> !consumer.poll(Duration.ofSeconds(1)).isEmpty());
      consumer.commitSync();
    }
    Clients.get(shop.admin().deleteConsumerGroups(List.of(name)).all());
    Clients.get(shop.admin().deleteTopics(List.of(name)).all());
  }

  private Consumer<String, String> member(String group, String protocol) {
    return shop.consumer(
        "group.id",
        group,
        "group.protocol",
        protocol,
        "isolation.level",
        "read_committed",
        "allow.auto.create.topics",
        false);
  }

  private void every(ScheduledExecutorService threads, long periodMs, LongConsumer step) {
    AtomicLong count = new AtomicLong();
    Runnable task =
        () -> {
          try {
            step.accept(count.incrementAndGet());
          } catch (RuntimeException | AssertionError e) {
            System.out.println("a step failed: " + e);
            failures.add(e);
          }
        };
    threads.scheduleWithFixedDelay(task, periodMs, periodMs, TimeUnit.MILLISECONDS);
  }

  private <T extends AutoCloseable> T closeLater(T client) {
    clients.add(client);
    return client;
  }

  /// Stops writing, and waits until every record has arrived.
  void drain() {
    writers.close();
    Await.until("every record arrives", () -> Set.copyOf(undelivered), Set::isEmpty);
  }

  @Override
  public void close() throws Exception {
    writers.close();
    readers.close();
    for (AutoCloseable client : clients) {
      client.close();
    }
  }
}

package io.millrace.acceptance.rolling;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.CheckedLoad;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.TestCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionAbortableException;

/// Continuous load during a [RollingUpgrade]. A [CheckedLoad] writes numbers, and a consumer group
/// copies them to another topic in transactions. Every fifth transaction is aborted.
public final class Pipeline implements AutoCloseable {

  public static final String INPUT = "input";
  private static final String OUTPUT = "output";
  private static final int PARTITIONS = 3;
  private static final int PROGRESS_RECORDS = 60;
  private static final int TIMEOUT_MS = (int) RollingUpgrade.PATIENCE.toMillis();

  private final TestCluster cluster;
  private final CheckedLoad source;
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private final AtomicInteger copied = new AtomicInteger();
  private final Future<?> copying;
  private volatile boolean closed;

  /// Whether all brokers ran the distribution under test when the last transaction began.
  private boolean beganOnCurrent;

  /// Returns when the first records have been copied.
  public Pipeline(TestCluster cluster) {
    this.cluster = cluster;
    RollingUpgrade.awaitInSync(cluster);
    var topics =
        Stream.of(INPUT, OUTPUT).map(name -> new NewTopic(name, PARTITIONS, (short) 3)).toList();
    Clients.get(cluster.clients().admin().createTopics(topics).all());
    var producer = cluster.clients().producer("linger.ms", 500, "delivery.timeout.ms", 60_000);
    source = new CheckedLoad(cluster.clients(), producer, INPUT, PARTITIONS, Duration.ofMillis(50));
    copying = thread.submit(this::copy);
    awaitProgress();
  }

  /// Replaces the nodes in turn, and requires progress after each.
  public void roll(List<Integer> nodes, Software software) {
    for (int id : nodes) {
      RollingUpgrade.stop(cluster, id);
      RollingUpgrade.start(cluster, id, software);
      awaitProgress();
      System.out.println("replaced node " + id + " after " + copied + " records");
    }
  }

  private void copy() {
    while (!closed) {
      try {
        copyWithNewClients();
      } catch (KafkaException e) {
        // Kafka and earlier releases can fail a transaction when a leader moves: a replaced
        // coordinator responds from its old state, or a new leader has lost the verification.
        // An application then starts again. Records must still be copied exactly once.
        if ((beganOnCurrent && hasOnlyCurrentBrokers()) || !isStaleState(e)) {
          throw e;
        }
        System.out.println("copying again after " + e);
      }
    }
  }

  private static boolean isStaleState(Throwable e) {
    return e instanceof InvalidTxnStateException
        || e instanceof ProducerFencedException
        || e instanceof InvalidProducerEpochException
        || e instanceof TransactionAbortableException
        || (e.getCause() != null && isStaleState(e.getCause()));
  }

  private void copyWithNewClients() {
    try (var consumer =
            cluster.clients().consumer("group.id", "copy", "isolation.level", "read_committed");
        var producer =
            cluster
                .clients()
                .producer(
                    "transactional.id",
                    "copy",
                    "linger.ms",
                    5,
                    "transaction.timeout.ms",
                    TIMEOUT_MS,
                    "max.block.ms",
                    TIMEOUT_MS)) {
      producer.initTransactions();
      consumer.subscribe(List.of(INPUT));
      int transactions = 0;
      while (!closed) {
        var records = consumer.poll(Duration.ofMillis(500));
        if (records.isEmpty()) {
          continue;
        }
        beganOnCurrent = hasOnlyCurrentBrokers();
        producer.beginTransaction();
        records.forEach(
            it -> producer.send(new ProducerRecord<>(OUTPUT, it.partition(), null, it.value())));
        producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
        producer.flush();
        if (++transactions % 5 != 0) {
          producer.commitTransaction();
          copied.addAndGet(records.count());
          continue;
        }
        producer.abortTransaction();
        consumer
            .committed(consumer.assignment())
            .forEach((partition, offset) ->
                consumer.seek(partition, offset == null ? 0 : offset.offset()));
      }
    }
  }

  private void awaitProgress() {
    awaitCopied(source.acknowledgedCount() + PROGRESS_RECORDS);
  }

  private void awaitCopied(long count) {
    Await.until(
        count + " records are copied",
        RollingUpgrade.PATIENCE,
        copied::get,
        now -> {
          source.requireNoFailure();
          return now >= count || copying.isDone();
        });
    if (copying.isDone()) {
      Clients.get(copying);
    }
  }

  /// Ends the load, and checks that both topics have every acknowledged record once and in order.
  public void verify() {
    awaitCopied(source.finish());
    closed = true;
    Clients.get(copying);
    source.checkAllOnceAndInOrder();
    source.checkAllCopiedTo(OUTPUT);
  }

  @Override
  public void close() {
    closed = true;
    thread.shutdownNow();
    source.close();
    thread.close();
  }

  private boolean hasOnlyCurrentBrokers() {
    return RollingUpgrade.BROKERS.stream()
        .allMatch(id -> cluster.node(id).software() == Software.MILLRACE);
  }
}

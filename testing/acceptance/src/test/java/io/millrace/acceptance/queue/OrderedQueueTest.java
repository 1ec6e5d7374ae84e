package io.millrace.acceptance.queue;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.LocalCluster;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// `share.order=key` with Kafka's share consumer, on three nodes.
@OnlyMillrace
class OrderedQueueTest {
  private static final int WORKERS = 6;
  private static final int KEYS = 50;

  @RegisterExtension
  static final LocalCluster CLUSTER =
      new LocalCluster(
          Suite.scratchDirectory("ordered-queues"),
          JobQueue.QUICK.entrySet().stream().map(Object::toString).toArray(String[]::new));

  // The effects of all workers, guarded by this object.
  private final Map<String, Long> latestOffsets = new HashMap<>();
  private final Set<String> done = new HashSet<>();
  private final Set<Integer> activeWorkers = new HashSet<>();
  private final List<String> outOfTurn = new ArrayList<>();

  private volatile boolean stopped;
  private int sent;

  /// There are as many partitions as workers, and only one has records.
  @Test
  void allWorkersShareAHotPartitionInOrderThroughARollingRestart()
      throws ExecutionException, InterruptedException {
    try (Clients clients = new Clients(CLUSTER.bootstrap());
        var producer = clients.producer();
        var threads = Executors.newCachedThreadPool()) {
      String topic = Suite.unique("payments");
      clients.create(new NewTopic(topic, WORKERS, (short) 3));
      JobQueue queue =
          JobQueue.on(
              clients,
              topic,
              "share.order=key",
              "share.retry.schedule=10ms,50ms",
              "share.record.lock.duration.ms=10000");
      List<? extends Future<?>> workers =
          IntStream.range(0, WORKERS)
              .mapToObj(id -> threads.submit(() -> work(queue, id)))
              .toList();
      try {
        Await.untilTrue(
            "work for every worker",
            () -> {
              send(producer, topic, isDone() ? 200 : 0);
              return activeWorkers() == WORKERS;
            });
        for (int node = 1; node <= 3; node++) {
          send(producer, topic, 500);
          Future<?> restart = threads.submit(restartOf(node));
          Await.untilTrue(
              "the restart",
              () -> {
                send(producer, topic, 2);
                return restart.isDone();
              });
          restart.get();
          awaitInSync(clients, topic);
        }
        Await.untilTrue("all jobs", this::isDone);
        queue.awaitLag(0);
      } finally {
        stopped = true;
      }
      for (Future<?> worker : workers) {
        worker.get();
      }
    }
    assertThat(outOfTurn).isEmpty();
  }

  private static Runnable restartOf(int node) {
    return () -> CLUSTER.restart(node);
  }

  private void send(Producer<String, String> producer, String topic, int count) {
    for (int i = 0; i < count; i++, sent++) {
      var _ =
          producer.send(new ProducerRecord<>(topic, 0, "customer-" + sent % KEYS, "job-" + sent));
    }
  }

  private void work(JobQueue queue, int id) {
    // Each client mode has its own way to fetch from several brokers.
    try (var worker =
        queue.worker("share.acquire.mode", id % 2 == 0 ? "batch_optimized" : "record_limit")) {
      while (!stopped) {
        for (var record : worker.poll(JobQueue.POLL)) {
          worker.acknowledge(record, process(record, id));
        }
      }
    }
  }

  /// Every seventh job fails at its first delivery.
  private synchronized AcknowledgeType process(ConsumerRecord<String, String> record, int worker) {
    long latest = latestOffsets.merge(record.key(), record.offset(), Math::max);
    if (latest > record.offset()) {
      outOfTurn.add(record.offset() + " after " + latest);
    }
    if (record.offset() % 7 == 0 && record.deliveryCount().orElseThrow() == 1) {
      return AcknowledgeType.RELEASE;
    }
    activeWorkers.add(worker);
    done.add(record.value());
    return AcknowledgeType.ACCEPT;
  }

  private synchronized int activeWorkers() {
    return activeWorkers.size();
  }

  private synchronized boolean isDone() {
    return done.size() == sent;
  }

  private static void awaitInSync(Clients clients, String topic) {
    List<String> topics =
        List.of(topic, Topic.SHARE_GROUP_STATE_TOPIC_NAME, Topic.GROUP_METADATA_TOPIC_NAME);
    Await.untilTrue(
        "all replicas in sync",
        () ->
            get(clients.admin().describeTopics(topics).allTopicNames()).values().stream()
                .flatMap(it -> it.partitions().stream())
                .allMatch(partition -> partition.isr().size() == 3));
  }
}

package io.millrace.acceptance.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Software;
import java.util.List;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.junit.jupiter.api.Test;

/// Kafka and Millrace continue from each other's share state, in the same directory.
@OnlyMillrace
class QueueMigrationTest {
  @Test
  void shareStateOpensInPlaceAndGoesBack() {
    try (NodeProcess node = NodeProcess.single(1)) {
      JobQueue.QUICK.forEach(node::with);
      node.with("group.share.delivery.count.limit", "10").formattedByKafka().serve(Software.KAFKA);
      JobQueue queue = JobQueue.create(node.clients()).send("a", "b", "c", "d", "e");
      assertThat(acceptOnly(queue, "b")).containsExactly("a#1", "b#1", "c#1", "d#1", "e#1");
      node.stop();

      node.serve(Software.MILLRACE);
      queue.awaitLag(4);
      assertThat(acceptOnly(queue, "d")).containsExactly("a#2", "c#2", "d#2", "e#2");
      queue.set("share.retry.backoff.ms=1");
      node.stop();

      node.serve(Software.KAFKA);
      assertThat(queue.accept(3)).containsExactlyInAnyOrder("a#3", "c#3", "e#3");
      queue.awaitLag(0);
    }
  }

  /// Spreads the state over two updates. The releases are sent on close, because a background fetch
  /// could otherwise acquire a released record and raise its delivery count.
  private static List<String> acceptOnly(JobQueue queue, String value) {
    try (var worker = queue.worker("share.acquire.mode", "record_limit")) {
      var records = JobQueue.next(worker);
      for (var record : records) {
        if (record.value().equals(value)) {
          worker.acknowledge(record, AcknowledgeType.ACCEPT);
          JobQueue.commit(worker);
        }
      }
      records.stream()
          .filter(it -> !it.value().equals(value))
          .forEach(it -> worker.acknowledge(it, AcknowledgeType.RELEASE));
      return records.stream()
          .map(it -> it.value() + "#" + it.deliveryCount().orElseThrow())
          .toList();
    }
  }
}

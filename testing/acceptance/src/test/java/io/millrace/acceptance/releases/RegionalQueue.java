package io.millrace.acceptance.releases;

import static io.millrace.acceptance.harness.Clients.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.TestCluster;
import io.millrace.acceptance.queue.JobQueue;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.AcknowledgeType;

/// Three nodes in three regions, with region settings and a share group that has unfinished
/// records.
final class RegionalQueue {
  static final String NAME = "regional-queue";

  private RegionalQueue() {}

  static Stream<Release> releases() {
    return Release.having(NAME + ".zip");
  }

  /// @param regions of the nodes 1 to 3
  static TestCluster cluster(String... regions) {
    TestCluster cluster =
        Stored.threeNodes().with("share.coordinator.state.topic.replication.factor", "3");
    JobQueue.QUICK.forEach(cluster::with);
    for (int id = 1; id <= regions.length; id++) {
      cluster.node(id).with("broker.rack", regions[id - 1] + "/zone-" + id);
    }
    return cluster;
  }

  static JobQueue queue(TestCluster cluster) {
    return new JobQueue(cluster.clients(), "jobs", "workers");
  }

  /// Of six jobs, 0, 2 and 5 are accepted, 3 is a dead letter, and 1 and 4 were delivered once.
  static void write(TestCluster cluster) {
    var writing = new Writing(cluster.clients(), 3);
    writing.topic("jobs", 1, "min.insync.racks", "2", "preferred.leader.region", "us");
    writing.topic("dlq.jobs", 1, "errors.deadletterqueue.group.enable", "true");
    cluster.succeed("config set broker default preferred.leader.region=eu");
    cluster.succeed(
        "config set group workers share.auto.offset.reset=earliest share.retry.backoff.ms=100"
            + " errors.deadletterqueue.topic.name=dlq.jobs errors.deadletterqueue.copy.record.enable=true");
    writing.records("jobs", 1, 0, 6, "linger.ms", 10_000);
    awaitLeader(cluster, 2);
    try (var worker = queue(cluster).worker()) {
      var jobs =
          Await.until("a delivery", () -> worker.poll(Duration.ofMillis(100)), it -> !it.isEmpty());
      assertThat(jobs).hasSize(6);
      for (var job : jobs) {
        if (job.offset() != 1 && job.offset() != 4) {
          worker.acknowledge(
              job, job.offset() == 3 ? AcknowledgeType.REJECT : AcknowledgeType.ACCEPT);
        }
      }
      worker.commitSync();
    }
    Await.untilTrue("the letter is stored", () -> Stored.read(cluster, "dlq.jobs").size() == 1);
  }

  static void awaitLeader(TestCluster cluster, int id) {
    Admin admin = cluster.clients().admin();
    Await.until(
        "node " + id + " leads",
        () ->
            get(admin.describeTopics(List.of("jobs")).allTopicNames())
                .get("jobs")
                .partitions()
                .getFirst()
                .leader(),
        leader -> leader != null && leader.id() == id);
  }
}

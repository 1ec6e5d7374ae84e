package io.millrace.acceptance.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.DELETE;
import static org.apache.kafka.clients.admin.AlterConfigOp.OpType.SET;

import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Lets every replica of a topic compact until nothing more can be removed.
///
/// Each sentinel record starts a segment. When one has disappeared, a pass has covered the next
/// one.
record Compaction(Comparison comparison, Administration administration) {
  /// A tombstone needs two passes: one sets its delete horizon, and the next removes it. The marker
  /// of its transaction then needs two more.
  private static final int PASSES = 4;

  private static final byte[] SENTINEL = "sentinel".getBytes(UTF_8);
  private static final String RATIO = "min.cleanable.dirty.ratio";

  /// @param partitions all of one topic, without open transactions
  void compact(List<Partition> partitions, String cleanupPolicy) {
    String topic = partitions.getFirst().topic;
    administration.change(
        Requests.alterConfigs(
            topic,
            Requests.change(SET, "cleanup.policy", cleanupPolicy),
            Requests.change(SET, "segment.ms", "1"),
            Requests.change(SET, RATIO, "0")),
        1);
    partitions.forEach(this::appendSentinel);
    partitions.forEach(this::appendSentinel);
    for (int pass = 0; pass < PASSES; pass++) {
      partitions.forEach(this::appendSentinel);
      partitions.forEach(partition -> awaitRemoval(partition, partition.endOffset - 3));
    }
    administration.change(
        Requests.alterConfigs(
            topic,
            Requests.change(DELETE, "segment.ms", null),
            Requests.change(DELETE, RATIO, null)),
        1);
  }

  private void appendSentinel(Partition partition) {
    Comparison.awaitNextMillisecond();
    var record = new SimpleRecord(System.currentTimeMillis(), SENTINEL, SENTINEL);
    var batch = new Batch(partition, null, -1, -1, -1, CompressionType.NONE, List.of(record));
    comparison.check("sentinel " + partition, c -> batch.send(c, partition.leader, -1, 12));
    partition.awaitReplication(comparison);
  }

  private void awaitRemoval(Partition partition, long offset) {
    for (int replica : partition.replicas) {
      Fetch fetch = Fetch.from(partition, replica, offset, IsolationLevel.READ_UNCOMMITTED);
      comparison.onBoth(cluster ->
          Cluster.await(
              "broker %d compacts offset %d of %s".formatted(replica, offset, partition),
              () -> fetch.readToEnd(cluster).path("records"),
              records -> !records.isEmpty() && !records.has(Long.toString(offset))));
    }
  }
}

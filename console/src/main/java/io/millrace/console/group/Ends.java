package io.millrace.console.group;

import io.millrace.admin.client.ClusterClients;
import io.millrace.replication.partition.Partition;
import io.millrace.replication.state.PartitionStatus;
import io.millrace.server.NodeView;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// Offsets of partitions: from the replicas here, or from the brokers that lead.
final class Ends {

  private static final int TIMEOUT_MS = 4_000;

  private final NodeView node;
  private final ClusterClients clients;

  Ends(NodeView node, ClusterClients clients) {
    this.node = node;
    this.clients = clients;
  }

  /// @param start of what is still there
  /// @param end of what consumers may read
  record Extent(long start, long end) {}

  /// Partitions that nobody knows are missing.
  Map<TopicPartition, Extent> extents(Collection<TopicPartition> partitions)
      throws InterruptedException {
    Map<TopicPartition, Extent> found = new HashMap<>();
    Map<TopicPartition, OffsetSpec> elsewhere = new HashMap<>();
    for (TopicPartition each : partitions) {
      Partition here = node.hosted().partition(each);
      PartitionStatus status = here == null ? null : here.status();
      if (status != null && status.leads()) {
        found.put(each, new Extent(status.logStartOffset(), status.highWatermark()));
      } else if (node.image().topics().getTopic(each.topic()) != null) {
        elsewhere.put(each, OffsetSpec.latest());
      }
    }
    Map<TopicPartition, Long> ends = ask(elsewhere, IsolationLevel.READ_UNCOMMITTED);
    elsewhere.replaceAll((_, _) -> OffsetSpec.earliest());
    Map<TopicPartition, Long> starts = ask(elsewhere, IsolationLevel.READ_UNCOMMITTED);
    ends.forEach((each, end) -> {
      Long start = starts.get(each);
      if (start != null) {
        found.put(each, new Extent(start, end));
      }
    });
    return found;
  }

  /// When records came: see [Arrivals].
  Arrivals.TimeIndex times() {
    return Arrivals.index(clients.admin(), TIMEOUT_MS);
  }

  /// Where transactions that are open keep readers of committed records.
  Map<TopicPartition, Long> stable(Collection<TopicPartition> partitions)
      throws InterruptedException {
    return ask(
        partitions.stream()
            .collect(Collectors.toMap(Function.identity(), _ -> OffsetSpec.latest())),
        IsolationLevel.READ_COMMITTED);
  }

  /// Partitions that do not answer are missing.
  Map<TopicPartition, Long> ask(Map<TopicPartition, OffsetSpec> wanted, IsolationLevel isolation)
      throws InterruptedException {
    return ask(clients.admin(), wanted, new ListOffsetsOptions(isolation).timeoutMs(TIMEOUT_MS));
  }

  /// Partitions that nobody answers for are missing.
  static Map<TopicPartition, Long> ask(
      Admin admin, Map<TopicPartition, OffsetSpec> wanted, ListOffsetsOptions options)
      throws InterruptedException {
    Map<TopicPartition, Long> found = new HashMap<>();
    if (wanted.isEmpty()) {
      return found;
    }
    ListOffsetsResult answers = admin.listOffsets(wanted, options);
    for (TopicPartition each : wanted.keySet()) {
      try {
        found.put(each, answers.partitionResult(each).get().offset());
      } catch (ExecutionException _) {
        // It was deleted, or nobody leads it: that is told by the overview.
      }
    }
    return found;
  }
}

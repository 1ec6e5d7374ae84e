package io.millrace.cli.topic;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.health.Observations;
import io.millrace.admin.report.BrokerReports;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.Failures;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeLogDirsOptions;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ClusterAuthorizationException;

/// The size of each partition's largest replica, as far as brokers tell it.
final class TopicSizes {
  /// Sizes are an extra: nobody waits long for a broker that is silent.
  private static final int PATIENCE_MS = 3_000;

  private final Map<TopicPartition, Long> sizes = new HashMap<>();

  private TopicSizes() {}

  /// Asks all brokers.
  static TopicSizes of(Admin admin) {
    Collection<Node> brokers = Failures.await("brokers", admin.describeCluster().nodes());
    var answers =
        admin
            .describeLogDirs(
                brokers.stream().map(Node::id).toList(),
                new DescribeLogDirsOptions().timeoutMs(PATIENCE_MS))
            .descriptions();
    var found = new TopicSizes();
    for (Node broker : brokers) {
      try {
        Failures.await("directories of broker " + broker.id(), answers, broker.id())
            .values()
            .forEach(found::add);
      } catch (CommandFailure failure) {
        if (failure.getCause() instanceof ClusterAuthorizationException) {
          found.addOwn(admin);
          break;
        }
        // What others have is as large, and what nobody tells is shown as unknown.
      }
    }
    return found;
  }

  /// A user who may not describe the cluster gets the sizes at the leaders.
  private void addOwn(Admin admin) {
    var report =
        new ManagementClient(admin, 2 * PATIENCE_MS)
            .read(BrokerReports.OWN_PARTITIONS, new BrokerReports.Topics(List.of()));
    Observations.await(report).known().stream()
        .flatMap(it -> it.brokers().values().stream())
        .flatMap(List::stream)
        .forEach(it -> sizes.merge(it.id(), it.bytes(), Math::max));
  }

  private void add(LogDirDescription directory) {
    directory
        .replicaInfos()
        .forEach((partition, replica) -> {
          if (!replica.isFuture()) {
            sizes.merge(partition, replica.size(), Math::max);
          }
        });
  }

  /// The bytes of one copy of the topic, −1 where a partition's size is unknown.
  long of(TopicDescription topic) {
    List<Integer> partitions =
        topic.partitions().stream().map(TopicPartitionInfo::partition).toList();
    long bytes = 0;
    for (int partition : partitions) {
      Long size = sizes.get(new TopicPartition(topic.name(), partition));
      if (size == null) {
        return -1;
      }
      bytes += size;
    }
    return bytes;
  }
}

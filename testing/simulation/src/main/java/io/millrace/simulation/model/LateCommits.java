package io.millrace.simulation.model;

import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Topology;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// The commits of consumers without a membership that were in flight while a link truncated their
/// records. Such a commit raises the rewound offset again. Kafka's consumer notices that by
/// validating its leader epoch. The simulated one does not, so that it tests the rewind itself.
public final class LateCommits {
  private record Truncation(String cluster, TopicPartition partition, long offset, long nanos) {}

  private record Commit(Program.Client group, Truncation after, String lastValue, long offset) {}

  private final ClientHistory clients;
  private final List<Truncation> truncations = new ArrayList<>();
  private final List<Commit> commits = new ArrayList<>();

  LateCommits(ClientHistory clients) {
    this.clients = clients;
  }

  /// A leader has truncated its own log to this offset.
  public void onTruncation(String cluster, TopicPartition local, long offset, long nanos) {
    var shared = new TopicPartition(Topology.sharedName(local.topic()), local.partition());
    truncations.add(new Truncation(cluster, shared, offset, nanos));
  }

  /// A commit has ended. It does not count if the group had got the records before, because a
  /// rewound group must not read a diverged tail again.
  ///
  /// @param polledNanos when the fetch of the values was sent
  public void onCommit(
      Program.Client group, String cluster, long polledNanos, List<String> values, long offset) {
    Write.Item first = clients.item(values.getFirst());
    for (Truncation truncation : truncations) {
      if (truncation.cluster().equals(cluster)
          && truncation.partition().equals(first.partition())
          && truncation.nanos() >= polledNanos
          && clients.deliveryNanos(group, cluster).getOrDefault(first.value(), 0L) >= polledNanos) {
        commits.add(new Commit(group, truncation, values.getLast(), offset));
      }
    }
  }

  /// Whether such a commit has moved the group past the offset.
  boolean skip(Program.Client group, ClusterView view, long offset) {
    return commits.stream()
        .anyMatch(it ->
            it.group().equals(group)
                && it.after().cluster().equals(view.name())
                && it.after().offset() <= offset
                && offset < it.offset()
                && !view.log(it.after().partition()).stored().containsKey(it.lastValue()));
  }
}

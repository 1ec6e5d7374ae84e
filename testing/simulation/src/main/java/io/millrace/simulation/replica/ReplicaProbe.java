package io.millrace.simulation.replica;

import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.runtime.virtual.VirtualNode;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;

/// Shows the leaders of all partitions to the invariants over them.
public final class ReplicaProbe {

  private OneLeaderAnEpoch oneLeaderAnEpoch = new OneLeaderAnEpoch();
  private final HighWatermarkStays highWatermarkStays = new HighWatermarkStays();
  private LeaderCompleteness leaderCompleteness = new LeaderCompleteness();
  private final MinIsrHeld minIsrHeld = new MinIsrHeld();
  private final Passages passages = new Passages();
  private final GuardNeverWaits guardNeverWaits = new GuardNeverWaits();
  private final Map<TopicPartition, Integer> epochs = new LinkedHashMap<>();

  /// By broker, what a glance found last at each leader.
  private final Map<Integer, Map<TopicPartition, Seen>> seen = new LinkedHashMap<>();

  /// By broker, the partitions of its last table.
  private final Map<Integer, Hosted> hosted = new LinkedHashMap<>();

  private int rollbacks;

  private record Hosted(TopicTable table, List<Partition> partitions) {}

  private record Seen(Partition partition, int epoch, long highWatermark, long logEndOffset) {
    boolean isNow(Partition led) {
      return partition == led
          && epoch == led.leaderEpoch()
          && highWatermark == led.highWatermark()
          && logEndOffset == led.logEndOffset();
    }
  }

  private interface Look {
    void at(SimulatedNode node, Partition led);
  }

  private final Predicate<String> exempt;

  /// @param exempt topics that are not checked
  public ReplicaProbe(Predicate<String> exempt) {
    this.exempt = exempt;
  }

  /// Reigns of leaders seen so far.
  public long elections() {
    return oneLeaderAnEpoch.reigns();
  }

  /// The highest leader epoch of a partition that was seen at any node until now.
  public int newestEpoch(List<SimulatedNode> nodes, TopicPartition partition) {
    glance(nodes);
    return epochs.getOrDefault(partition, 0);
  }

  /// Between two events, as often as after each: a leader of which nothing has changed since the
  /// last one is passed over.
  public void glance(List<SimulatedNode> nodes) {
    guardNeverWaits.check(nodes);
    if (rollbacks != nodes.getFirst().rollbacks()) {
      rollbacks = nodes.getFirst().rollbacks();
      oneLeaderAnEpoch = new OneLeaderAnEpoch();
      leaderCompleteness = new LeaderCompleteness();
    }
    each(
        nodes,
        (node, led) -> {
          if (!isNew(node, led)) {
            return;
          }
          Reign reign = new Reign(led.id(), led.leaderEpoch());
          VirtualNode process = node.machine();
          long highWatermark = led.highWatermark();
          long logEndOffset = led.logEndOffset();
          epochs.merge(led.topicPartition(), reign.epoch(), Math::max);
          oneLeaderAnEpoch.leads(node.id(), reign);
          highWatermarkStays.at(reign, process, highWatermark, logEndOffset);
          if (node.isReady()) {
            // While it starts it leads by metadata of before, and serves nobody.
            leaderCompleteness.at(reign, process, highWatermark, logEndOffset);
          }
        });
  }

  private boolean isNew(SimulatedNode node, Partition led) {
    Map<TopicPartition, Seen> there = seen.computeIfAbsent(node.id(), _ -> new HashMap<>());
    Seen last = there.get(led.topicPartition());
    if (last != null && last.isNow(led)) {
      return false;
    }
    there.put(
        led.topicPartition(),
        new Seen(led, led.leaderEpoch(), led.highWatermark(), led.logEndOffset()));
    return true;
  }

  /// Many times a virtual second.
  ///
  /// @param image the newest of any node
  /// @param nanos virtual time
  public void look(List<SimulatedNode> nodes, MetadataImage image, long nanos) {
    // What an earlier leader has done since may count against one that has not changed.
    seen.clear();
    each(
        nodes,
        (node, led) -> {
          Reign reign = new Reign(led.id(), led.leaderEpoch());
          minIsrHeld.at(reign, node.machine(), led.status());
          passages.at(node.id(), reign, node.machine(), led.highWatermark(), nanos);
          LeaderCandidateCompleteness.check(nodes, node, led, image);
        });
  }

  /// When a leader was seen first whose high watermark is above the offset.
  public long committedSinceNanos(int broker, TopicPartition partition, long offset) {
    return passages.sinceNanos(broker, partition, offset);
  }

  private List<Partition> hosted(int node, TopicTable table) {
    Hosted last = hosted.get(node);
    if (last == null || last.table() != table) {
      last =
          new Hosted(
              table,
              table.partitions().stream()
                  .filter(it -> !exempt.test(it.topicPartition().topic()))
                  .toList());
      hosted.put(node, last);
    }
    return last.partitions();
  }

  private void each(List<SimulatedNode> nodes, Look look) {
    for (SimulatedNode node : nodes) {
      NodeAssembly assembly = node.assembly();
      if (assembly != null) {
        for (Partition partition : hosted(node.id(), assembly.hosted())) {
          if (partition.isLeader()) {
            look.at(node, partition);
          }
        }
      }
    }
  }
}

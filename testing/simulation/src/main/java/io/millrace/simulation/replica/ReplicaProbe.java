package io.millrace.simulation.replica;

import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.cluster.SimulatedNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.MetadataImage;

/// Shows the leaders of all partitions to the invariants over them.
public final class ReplicaProbe {
  private final HighWatermarkStays highWatermarkStays = new HighWatermarkStays();
  private final MinIsrHeld minIsrHeld = new MinIsrHeld();
  private final Passages passages = new Passages();
  private final GuardNeverWaits guardNeverWaits = new GuardNeverWaits();
  private final Map<TopicPartition, Integer> epochs = new HashMap<>();
  private final Map<Integer, Hosted> hosted = new HashMap<>();
  private final Map<TopicPartition, Resignation> resignations = new HashMap<>();
  private final BiPredicate<TopicPartition, Long> mayFollowTruncation;
  private final BiPredicate<TopicPartition, Integer> mayLackRecords;
  private final BiConsumer<SimulatedNode, Partition> onLeader;
  private final Consumer<Partition> onTruncation;
  private OneLeaderAnEpoch oneLeaderAnEpoch = new OneLeaderAnEpoch();
  private LeaderCompleteness leaderCompleteness;
  private int rollbacks;
  private long imageOffset = -1;

  private record Hosted(TopicTable table, Watched[] replicas) {}

  /// A leader has stopped leading within its epoch, as it does before a link truncates its log.
  ///
  /// @param ledNanos when the next leader began; the maximum until then
  private record Resignation(int epoch, long ledNanos) {}

  /// A replica, and its state when it was last checked as a leader.
  private static final class Watched {
    final Partition partition;
    int epoch = -1;
    long highWatermark;
    long logEndOffset;

    Watched(Partition partition) {
      this.partition = partition;
    }

    /// @return whether the state has changed
    boolean update() {
      int epochNow = partition.leaderEpoch();
      long committedNow = partition.highWatermark();
      long endNow = partition.logEndOffset();
      boolean changed =
          epochNow != epoch || committedNow != highWatermark || endNow != logEndOffset;
      epoch = epochNow;
      highWatermark = committedNow;
      logEndOffset = endNow;
      return changed;
    }
  }

  /// @param mayFollowTruncation whether a link explains the last [Resignation], and the replicas
  ///   may still differ after its `ledNanos`
  /// @param mayLackRecords whether unclean elections explain so many leaders that lack records
  /// @param onLeader is called when a node begins to lead in an epoch
  /// @param onTruncation is called when a leader has resigned with a shorter log
  public ReplicaProbe(
      BiPredicate<TopicPartition, Long> mayFollowTruncation,
      BiPredicate<TopicPartition, Integer> mayLackRecords,
      BiConsumer<SimulatedNode, Partition> onLeader,
      Consumer<Partition> onTruncation) {
    this.onTruncation = onTruncation;
    this.onLeader = onLeader;
    this.mayFollowTruncation = mayFollowTruncation;
    this.mayLackRecords = mayLackRecords;
    this.leaderCompleteness = new LeaderCompleteness(this::isTruncating, mayLackRecords);
  }

  /// Reigns of leaders seen so far.
  public long elections() {
    return oneLeaderAnEpoch.reigns();
  }

  /// The highest epoch in which any node has led the partition.
  public int newestEpoch(TopicPartition partition) {
    return epochs.getOrDefault(partition, 0);
  }

  /// After an event of this node. Checks only the leaders that have changed.
  public void glance(SimulatedNode node, TopicTable table) {
    guardNeverWaits.check(node);
    if (node.rollbacks() > rollbacks) {
      rollbacks = node.rollbacks();
      imageOffset = -1;
      oneLeaderAnEpoch = new OneLeaderAnEpoch();
      leaderCompleteness = new LeaderCompleteness(this::isTruncating, mayLackRecords);
    }
    for (Watched replica : replicas(node, table)) {
      if (replica.partition.isLeader()) {
        if (replica.epoch != replica.partition.leaderEpoch()) {
          onLeader.accept(node, replica.partition);
        }
        if (replica.update()) {
          check(node, replica);
        }
      } else if (replica.epoch >= 0) {
        if (replica.partition.leaderEpoch() == replica.epoch) {
          resignations.put(
              replica.partition.topicPartition(), new Resignation(replica.epoch, Long.MAX_VALUE));
          if (replica.partition.logEndOffset() < replica.logEndOffset) {
            onTruncation.accept(replica.partition);
          }
        }
        replica.epoch = -1;
      }
    }
  }

  /// A topic may be deleted and created again between two [looks][#look].
  public void onImage(MetadataImage image) {
    if (image.offset() > imageOffset) {
      imageOffset = image.offset();
      leaderCompleteness.forgetDeleted(image.topics());
    }
  }

  private boolean isTruncating(TopicPartition partition) {
    return resignations.get(partition) instanceof Resignation last
        && mayFollowTruncation.test(partition, last.ledNanos);
  }

  private void check(SimulatedNode node, Watched led) {
    Reign reign = new Reign(led.partition.id(), led.epoch);
    epochs.merge(led.partition.topicPartition(), led.epoch, Math::max);
    oneLeaderAnEpoch.leads(node.id(), reign);
    highWatermarkStays.at(reign, node.machine(), led.highWatermark, led.logEndOffset);
    if (node.isReady()) {
      // While it starts it leads by metadata of before, and serves nobody.
      leaderCompleteness.at(reign, node.machine(), led.highWatermark, led.logEndOffset);
    }
  }

  /// Many times a virtual second: compares leaders with each other and with their followers.
  ///
  /// @param image the newest of any node
  /// @param nanos virtual time
  public void look(List<SimulatedNode> nodes, MetadataImage image, long nanos) {
    leaderCompleteness.forgetDeleted(image.topics());
    for (SimulatedNode node : nodes) {
      if (node.assembly() instanceof NodeAssembly assembly) {
        glance(node, assembly.hosted());
        for (Watched replica : replicas(node, assembly.hosted())) {
          Partition led = replica.partition;
          if (led.isLeader()) {
            // An earlier leader may have committed more since this one last changed.
            check(node, replica);
            if (node.isReady()
                && resignations.get(led.topicPartition()) instanceof Resignation last
                && last.epoch < replica.epoch
                && last.ledNanos > nanos) {
              resignations.put(led.topicPartition(), new Resignation(last.epoch, nanos));
            }
            Reign reign = new Reign(led.id(), replica.epoch);
            passages.at(node.id(), reign, node.machine(), replica.highWatermark, nanos);
            if (!isTruncating(led.topicPartition())) {
              minIsrHeld.at(reign, node.machine(), led.status());
              LeaderCandidateCompleteness.check(nodes, node, led, image);
            }
          }
        }
      }
    }
  }

  /// When a leader was seen first whose high watermark is above the offset.
  public long committedSinceNanos(int broker, TopicPartition partition, long offset) {
    return passages.sinceNanos(broker, partition, offset);
  }

  private Watched[] replicas(SimulatedNode node, TopicTable table) {
    Hosted last = hosted.get(node.id());
    if (last == null || last.table != table) {
      Map<TopicPartition, Watched> known = new HashMap<>();
      if (last != null) {
        Stream.of(last.replicas).forEach(it -> known.put(it.partition.topicPartition(), it));
      }
      last =
          new Hosted(
              table,
              table.partitions().stream()
                  .map(it ->
                      known.get(it.topicPartition()) instanceof Watched old && old.partition == it
                          ? old
                          : new Watched(it))
                  .toArray(Watched[]::new));
      hosted.put(node.id(), last);
    }
    return last.replicas;
  }
}

package io.millrace.simulation.tier;

import io.millrace.log.PartitionLog;
import io.millrace.log.config.LogConfig;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.tier.CatalogModel;
import io.millrace.simulation.audit.tier.CopiedBeforeDropped;
import io.millrace.simulation.audit.tier.History;
import io.millrace.simulation.audit.tier.LatestManifestStays;
import io.millrace.simulation.audit.tier.RemoteDataStays;
import io.millrace.simulation.audit.tier.StartMovesByRight;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.Topology;
import io.millrace.tiering.catalog.Catalog;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/// Follows the replicas of the catalog and of the shared topics, with their mirrors and restored
/// copies, after every event. So it knows each batch before a broker can act on it.
final class TierProbe {
  final CatalogModel catalog = new CatalogModel();
  private final Program program;
  private final SimulatedCluster cluster;
  private final Bucket bucket;
  private final BiPredicate<TopicPartition, Long> mayBeRemoved;
  private final Map<TopicIdPartition, History> histories = new LinkedHashMap<>();
  private final Map<Integer, Hosted> hosted = new HashMap<>();
  private MetadataImage image = MetadataImage.EMPTY;
  private boolean rolledBack;
  private long latestMs;
  private long copies;

  private record Hosted(TopicTable table, Map<Partition, Watched> replicas) {}

  private static final class Watched {
    final History history;
    @Nullable LogConfig config;
    long localStartOffset;

    Watched(History history, long localStartOffset) {
      this.history = history;
      this.localStartOffset = localStartOffset;
    }
  }

  /// @param mayBeRemoved whether a command or a mirror's source has removed that offset
  TierProbe(
      Program program,
      SimulatedCluster cluster,
      Bucket bucket,
      BiPredicate<TopicPartition, Long> mayBeRemoved) {
    this.program = program;
    this.cluster = cluster;
    this.bucket = bucket;
    this.mayBeRemoved = mayBeRemoved;
    bucket.observeLosses(this::onLoss);
  }

  void afterEvent(SimulatedNode node) {
    rolledBack |= node.rollbacks() > 0;
    if (node.assembly() instanceof NodeAssembly assembly) {
      if (assembly.image() instanceof MetadataImage own && own.offset() > image.offset()) {
        image = own;
      }
      latestMs = Math.max(latestMs, node.machine().clock().wallMs());
      replicas(node, assembly.hosted()).forEach((replica, seen) -> glance(node, replica, seen));
    }
  }

  private Map<Partition, Watched> replicas(SimulatedNode node, TopicTable table) {
    Hosted known = hosted.get(node.id());
    if (known != null && known.table == table) {
      return known.replicas;
    }
    Map<Partition, Watched> replicas = new LinkedHashMap<>();
    for (Partition replica : table.partitions()) {
      if (known != null && known.replicas.get(replica) instanceof Watched old) {
        replicas.put(replica, old);
      } else if (isCatalog(replica.id()) || program.owns(replica.id().topic())) {
        // A fault may have deleted the first segments while the log was closed.
        long start = mayHaveLostFiles() ? replica.hosted().log().localStartOffset() : 0;
        replicas.put(replica, new Watched(history(replica.id()), start));
      }
    }
    hosted.put(node.id(), new Hosted(table, replicas));
    return replicas;
  }

  boolean mayHaveLostFiles() {
    return cluster.faultLog().injections().stream()
        .anyMatch(it -> it.kind().destroysFiles(!cluster.writeCaching().isUnused()));
  }

  private void glance(SimulatedNode node, Partition replica, Watched seen) {
    History history = seen.history;
    PartitionLog log = replica.hosted().log();
    if (log.config() != seen.config) {
      seen.config = log.config();
      history.settings().add(log.config());
    }
    if (replica.logEndOffset() < history.endOffset() && node.isReady() && leads(node, replica)) {
      // `LeaderCompleteness` judges whether the log may be shorter.
      history.onRewound();
      rolledBack |= isCatalog(history.id());
    }
    if (replica.highWatermark() > history.endOffset() && replica.isLeader() && !rolledBack) {
      readCommitted(node, replica, history);
    }
    // A log that has lost its first segment starts provisionally, until it is compared with others.
    if (replica.logStartOffset() > history.startOffset() && !log.head().isStartInferred()) {
      onStart(node, replica, history);
    }
    if (log.localStartOffset() != seen.localStartOffset) {
      if (log.config().tier().enabled() && isChecked(history)) {
        CopiedBeforeDropped.dropped(
            history, catalog, node.name(), seen.localStartOffset, log.localStartOffset());
      }
      seen.localStartOffset = log.localStartOffset();
    }
  }

  /// Also holds for a mirror's leader that has resigned to truncate.
  private boolean leads(SimulatedNode node, Partition replica) {
    return image.topics().getPartition(replica.id().topicId(), replica.id().partition())
            instanceof PartitionRegistration state
        && state.leader == node.id()
        && state.leaderEpoch == replica.leaderEpoch();
  }

  private void readCommitted(SimulatedNode node, Partition leader, History history) {
    // A mirror has the gaps that compaction has left in its source.
    boolean mayHaveGaps =
        program.topology() != Topology.SINGLE
            && program.topicNames().contains(Topology.sharedName(leader.id().topic()));
    // The first segment of a restored log may have batches below its start.
    if (history.endOffset() == 0 && leader.logStartOffset() > 0) {
      history.onUnseenRecords();
    }
    for (RecordBatch batch : CommittedBatches.from(history.endOffset(), node, leader)) {
      if (batch.baseOffset() != history.endOffset() && !mayHaveGaps) {
        history.onUnseenRecords();
      }
      history.add(batch);
      if (isCatalog(history.id())) {
        catalog.replay(history.id().partition(), batch).forEach(this::onChanged);
      }
    }
    if (history.endOffset() < leader.highWatermark()) {
      if (!mayHaveGaps) {
        history.onUnseenRecords();
      }
      history.skipTo(leader.highWatermark());
    }
  }

  private void onStart(SimulatedNode node, Partition replica, History history) {
    long start = replica.logStartOffset();
    if (isCatalog(history.id())) {
      if (program.has("lost-catalog")) {
        catalog.onLost(history.id().partition(), start);
      }
    } else if (history.endOffset() == 0) {
      history.onUnseenRecords();
    } else if (isComplete(history) && !mayBeRemoved.test(replica.topicPartition(), start - 1)) {
      StartMovesByRight.check(history, node.name(), start, replica.logEndOffset(), latestMs);
    }
    history.onStart(start);
  }

  private void onChanged(RemoteLogSegmentMetadata before) {
    History history = history(before.topicIdPartition());
    if (catalog.isLive(before) && exists(history.id())) {
      copies++;
      CopiedBeforeDropped.committed(history, before, bucket);
    } else if (before.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED
        && isChecked(history)) {
      RemoteDataStays.discarded(history, catalog, before);
    }
  }

  private void onLoss(String key) {
    if (rolledBack) {
      return;
    }
    LatestManifestStays.check(bucket, key, image);
    if (catalog.ownerOf(key).orElse(null) instanceof RemoteLogSegmentMetadata segment
        && exists(segment.topicIdPartition())) {
      RemoteDataStays.lost(history(segment.topicIdPartition()), catalog, segment, key);
    }
  }

  private static boolean isCatalog(TopicIdPartition id) {
    return id.topic().equals(Catalog.TOPIC);
  }

  private boolean exists(TopicIdPartition id) {
    return image.topics().getTopic(id.topicId()) != null;
  }

  private History history(TopicIdPartition id) {
    return histories.computeIfAbsent(id, History::new);
  }

  /// Whether the partition exists, was tiered, and has used each offset once.
  private boolean isChecked(History history) {
    return !rolledBack
        && !history.isRewound()
        && history.settings().wasTiered()
        && exists(history.id());
  }

  /// Whether the history also has all its records.
  boolean isComplete(History history) {
    return isChecked(history) && history.isComplete();
  }

  /// Whether a rewind, a restore or disabled tiering has ended some checks of a tiered partition.
  boolean hasExceptions(History history) {
    return history.settings().wasTiered()
        && (rolledBack
            || history.isRewound()
            || !history.isComplete()
            || history.settings().wasTieringDisabled());
  }

  /// Of all shared partitions, including the deleted ones.
  Stream<History> histories() {
    return histories.values().stream().filter(it -> !isCatalog(it.id()));
  }

  List<History> completeHistories() {
    return histories().filter(this::isComplete).toList();
  }

  Map<History, Partition> leaders() {
    Map<History, Partition> leaders = new LinkedHashMap<>();
    for (SimulatedNode node : cluster.nodes()) {
      if (node.assembly() instanceof NodeAssembly assembly) {
        replicas(node, assembly.hosted())
            .forEach((replica, seen) -> {
              if (rolledBack ? replica.isLeader() : leads(node, replica)) {
                leaders.put(seen.history, replica);
              }
            });
      }
    }
    return leaders;
  }

  /// Whether the metadata or the catalog has returned to an earlier state. That ends the checks
  /// that need a history.
  boolean isRolledBack() {
    return rolledBack;
  }

  /// The latest time that a node's clock has shown.
  long latestMs() {
    return latestMs;
  }

  /// How many segments have become live.
  long copies() {
    return copies;
  }
}

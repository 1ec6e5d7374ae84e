package io.millrace.simulation.tier;

import io.millrace.log.format.LogFiles;
import io.millrace.replication.hosted.TopicTable;
import io.millrace.replication.partition.Partition;
import io.millrace.server.NodeAssembly;
import io.millrace.simulation.audit.tier.CatalogModel;
import io.millrace.simulation.audit.tier.CopiedBeforeDropped;
import io.millrace.simulation.audit.tier.History;
import io.millrace.simulation.audit.tier.ObjectsMatchCatalog;
import io.millrace.simulation.audit.tier.RemoteDataStays;
import io.millrace.simulation.audit.tier.StartMovesByRight;
import io.millrace.simulation.audit.tier.TieredTopic;
import io.millrace.simulation.bucket.Bucket;
import io.millrace.simulation.cluster.SimulatedCluster;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.tiering.catalog.Catalog;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/// Looks at the replicas of tiered topics and of the catalog after every event. So it knows each
/// batch before a broker can act on it.
final class TierProbe {
  private static final Set<String> TOPICS =
      Stream.concat(
              Stream.of(Catalog.TOPIC), Stream.of(TieredTopic.values()).map(TieredTopic::topic))
          .collect(Collectors.toSet());

  final Bucket bucket = new Bucket(this::onLoss);
  private final SimulatedCluster cluster;
  private final boolean losesCatalog;
  private final CatalogModel catalog = new CatalogModel();
  private final Map<TopicIdPartition, History> histories = new LinkedHashMap<>();
  private final Map<Integer, Hosted> hosted = new HashMap<>();

  /// Where a fault has made a replica's files begin. If tiering is enabled before the comparison
  /// with the other replicas, that gap stays until the replica leads.
  private final Map<ReplicaId, Long> lostBelow = new HashMap<>();

  private MetadataImage image = MetadataImage.EMPTY;
  private long latestMs;
  private long copies;

  private record ReplicaId(int node, TopicIdPartition partition) {}

  private record Hosted(TopicTable table, List<Watched> replicas) {}

  private static final class Watched {
    final Partition partition;
    final History history;
    final boolean tiered;
    @Nullable Path firstFile;
    long startOffset;

    Watched(Partition partition, History history) {
      this.partition = partition;
      this.history = history;
      this.tiered = !partition.id().topic().equals(Catalog.TOPIC);
    }
  }

  TierProbe(SimulatedCluster cluster, boolean losesCatalog) {
    this.losesCatalog = losesCatalog;
    this.cluster = cluster;
  }

  void glance() {
    for (SimulatedNode node : cluster.nodes()) {
      NodeAssembly assembly = node.assembly();
      if (assembly != null) {
        if (assembly.image() instanceof MetadataImage own && own.offset() > image.offset()) {
          image = own;
        }
        latestMs = Math.max(latestMs, node.machine().clock().wallMs());
        for (Watched replica : replicas(node, assembly.hosted())) {
          glance(node, replica);
        }
      }
    }
  }

  private List<Watched> replicas(SimulatedNode node, TopicTable table) {
    Hosted known = hosted.get(node.id());
    if (known == null || known.table != table) {
      known =
          new Hosted(
              table,
              table.partitions().stream()
                  .filter(partition -> TOPICS.contains(partition.id().topic()))
                  .map(partition -> new Watched(partition, history(partition.id())))
                  .toList());
      hosted.put(node.id(), known);
    }
    return known.replicas;
  }

  private void glance(SimulatedNode node, Watched replica) {
    Partition partition = replica.partition;
    History history = replica.history;
    if (partition.highWatermark() > history.endOffset() && partition.isLeader()) {
      readCommitted(node, replica);
    }
    if (!replica.tiered) {
      if (losesCatalog && partition.logStartOffset() > replica.startOffset) {
        replica.startOffset = partition.logStartOffset();
        catalog.onLost(history.id().partition(), replica.startOffset);
      }
      return;
    }
    if (partition.logStartOffset() > history.startOffset()
        && exists(history.id())
        && !isStartInferred(partition)) {
      StartMovesByRight.check(history, node.name(), partition.logStartOffset(), latestMs);
    }
  }

  /// A log that lost its first segment before tiering was enabled has a provisional start offset.
  /// It is checked once the replica has compared it with the others.
  private static boolean isStartInferred(Partition partition) {
    return partition.hosted().log().head().isStartInferred();
  }

  /// Judges what the replicas have on their disks.
  void look() {
    for (SimulatedNode node : cluster.nodes()) {
      if (node.assembly() instanceof NodeAssembly assembly) {
        replicas(node, assembly.hosted()).stream()
            .filter(replica -> replica.tiered && exists(replica.history.id()))
            .forEach(replica -> look(node, replica));
      }
    }
  }

  private void look(SimulatedNode node, Watched replica) {
    var id = new ReplicaId(node.id(), replica.history.id());
    if (isStartInferred(replica.partition)) {
      lostBelow.put(id, localStartOffset(node, replica.partition));
      return;
    }
    if (replica.firstFile != null
        && node.machine().disk().peek(replica.firstFile, 0, 1).length > 0) {
      return;
    }
    Map.Entry<Long, Path> first = segments(node, replica.partition).firstEntry();
    if (first != null) {
      replica.firstFile = first.getValue();
      if (!first.getKey().equals(lostBelow.get(id))) {
        CopiedBeforeDropped.dropped(replica.history, catalog, node.name(), first.getKey());
      }
    }
  }

  /// Where the replica's first file begins; 0 where it has none.
  static long localStartOffset(SimulatedNode node, Partition partition) {
    return segments(node, partition).keySet().stream().findFirst().orElse(0L);
  }

  private static NavigableMap<Long, Path> segments(SimulatedNode node, Partition partition) {
    NavigableMap<Long, Path> files = new TreeMap<>();
    for (Path file : node.machine().disk().filesBelow(partition.hosted().log().dir())) {
      String name = file.getFileName().toString();
      if (name.endsWith(LogFiles.LOG)) {
        files.put(Long.parseLong(name, 0, name.indexOf('.'), 10), file);
      }
    }
    return files;
  }

  private void readCommitted(SimulatedNode node, Watched leader) {
    History history = leader.history;
    NavigableMap<Long, Path> files = segments(node, leader.partition);
    for (Path file :
        files
            .tailMap(Objects.requireNonNullElse(files.floorKey(history.endOffset()), 0L))
            .values()) {
      for (RecordBatch batch : batchesFrom(history.endOffset(), node.machine().disk().peek(file))) {
        if (batch.nextOffset() <= leader.partition.highWatermark()) {
          history.add(batch);
          if (!leader.tiered) {
            catalog.replay(history.id().partition(), batch).forEach(this::onChanged);
          }
        }
      }
    }
  }

  /// Searches from the file's end, since the lengths of older batches may be corrupt.
  private static Iterable<? extends RecordBatch> batchesFrom(long offset, byte[] file) {
    ByteBuffer content = ByteBuffer.wrap(file);
    for (int at = file.length - DefaultRecordBatch.RECORD_BATCH_OVERHEAD; at >= 0; at--) {
      int length = content.getInt(at + Records.SIZE_OFFSET);
      if (content.getLong(at) == offset
          && file[at + Records.MAGIC_OFFSET] == RecordBatch.MAGIC_VALUE_V2
          && length >= DefaultRecordBatch.RECORD_BATCH_OVERHEAD - Records.LOG_OVERHEAD
          && length <= file.length - at - Records.LOG_OVERHEAD) {
        MemoryRecords rest =
            MemoryRecords.readableRecords(
                ByteBuffer.wrap(Arrays.copyOfRange(file, at, file.length)));
        if (rest.firstBatch().isValid()) {
          return rest.batches();
        }
      }
    }
    return List.of();
  }

  private void onChanged(RemoteLogSegmentMetadata before) {
    if (!exists(before.topicIdPartition())) {
      return;
    }
    History history = history(before.topicIdPartition());
    if (catalog.isLive(before)) {
      copies++;
      CopiedBeforeDropped.committed(history, before, bucket);
    } else if (before.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED) {
      RemoteDataStays.discarded(history, catalog, before);
    }
  }

  private void onLoss(String key) {
    catalog
        .ownerOf(key)
        .map(RemoteLogSegmentMetadata::topicIdPartition)
        .filter(this::exists)
        .ifPresent(id -> {
          throw RemoteDataStays.lost(history(id), key);
        });
  }

  private boolean exists(TopicIdPartition id) {
    return image.topics().getTopic(id.topicId()) != null;
  }

  private History history(TopicIdPartition id) {
    return histories.computeIfAbsent(id, History::new);
  }

  History history(TieredTopic topic) {
    return history(
        new TopicIdPartition(image.topics().getTopic(topic.topic()).id(), topic.partition()));
  }

  long copiedBelow(TieredTopic topic) {
    return catalog.copiedBelow(history(topic));
  }

  /// What is not at rest yet.
  Optional<String> offender() {
    Map<History, Partition> leaders = new LinkedHashMap<>();
    for (SimulatedNode node : cluster.nodes()) {
      if (node.assembly() instanceof NodeAssembly assembly) {
        replicas(node, assembly.hosted()).stream()
            .filter(replica -> replica.tiered && replica.partition.isLeader())
            .forEach(replica -> leaders.put(replica.history, replica.partition));
      }
    }
    return ObjectsMatchCatalog.offender(leaders, catalog, bucket);
  }

  /// How many segments have become live.
  long copies() {
    return copies;
  }
}

package io.millrace.tiering.catalog;

import io.millrace.peer.Peers;
import io.millrace.runtime.Invariant;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.log.remote.metadata.storage.RemoteLogMetadataTopicPartitioner;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.jspecify.annotations.Nullable;

/// The remote segments of all partitions of the cluster, and the way to change them. Completions
/// that are handed in must go on in a step of their own ([io.millrace.tiering.host.TierLane#then]).
public final class Catalog {

  public static final String TOPIC = "__remote_log_metadata";

  /// So many changes fit into a batch that every broker takes.
  public static final int MOST_CHANGES = 1_000;

  private final TierHost host;
  private final CatalogWire wire;
  private final CatalogReader reader;
  private final SegmentRecords format = new SegmentRecords();

  /// By shard: who has asked for [#confirm] in this step.
  private final Map<Integer, List<Completion<Done>>> confirming = new TreeMap<>();

  private volatile MetadataImage image = MetadataImage.EMPTY;

  /// Hears what is replayed.
  public interface Listener {
    void onChange(TopicIdPartition partition);

    /// The segments of more partitions are known now.
    void onLoaded();
  }

  public Catalog(TierHost host, Peers brokers, Listener listener) {
    this.host = host;
    this.wire = new CatalogWire(brokers, host.world().internalLoop(), host.brokerId(), this::image);
    this.reader = new CatalogReader(host, wire, listener);
  }

  public MetadataImage image() {
    return image;
  }

  public void onImage(MetadataImage next) {
    image = next;
    reader.follow(next.topics().getTopic(TOPIC));
  }

  /// Ends waits that take too long, and forgets deleted topics of which nothing is left.
  public void onTick() {
    // A first record lets isOriginal distinguish an unused shard from a lost one.
    ledHere()
        .filter(shard -> shard.position() == 0)
        .forEach(shard -> confirm(shard, Completion.of(_ -> {}, _ -> {})));
    for (Shard shard : reader.shards()) {
      shard.endWaits(host.nanos());
      shard.partitions().forEach(segments -> segments.onImage(image));
      shard.partitions().removeIf(it -> it.all().isEmpty() && it.isDeletedIn(image));
    }
  }

  /// Null while they are not read yet.
  public @Nullable PartitionSegments segmentsOf(TopicIdPartition partition) {
    Shard shard = shardOf(partition);
    return shard == null ? null : shard.of(partition);
  }

  /// Changes whenever the partition's shard may have lost records. Positive, or 0 while the shard
  /// is not read.
  public int generation(TopicIdPartition partition) {
    return shardOf(partition) instanceof Shard shard ? shard.generation : 0;
  }

  /// Whether the partition's shard was never replaced by an empty log, nor trimmed, and has no
  /// undecodable record.
  public boolean isOriginal(TopicIdPartition partition) {
    return shardOf(partition) instanceof Shard shard && shard.isOriginal();
  }

  /// Sends ListOffsets to any replica of a partition.
  public void replicaOffset(
      int broker, TopicPartition partition, long timestamp, Completion<Long> then) {
    wire.listOffset(broker, ListOffsetsRequest.DEBUGGING_REPLICA_ID, partition, timestamp, then);
  }

  /// Whether any existing topic has a live segment, as far as the catalog is read.
  public boolean hasLiveSegments() {
    return reader.shards().stream()
        .filter(Shard::isLoaded)
        .flatMap(shard -> shard.partitions().stream())
        .anyMatch(segments ->
            segments.all().stream().anyMatch(RemoteSegment::isLive)
                && image.topics().getTopic(segments.partition().topicId()) != null);
  }

  /// The partitions in the shards that this broker leads.
  public List<PartitionSegments> keptHere() {
    return ledHere().flatMap(shard -> shard.partitions().stream()).toList();
  }

  public boolean isKeptHere(TopicIdPartition partition) {
    return shardOf(partition) instanceof Shard shard && reader.leaderOf(shard) == host.brokerId();
  }

  /// For each shard that this broker leads, the offset below which all records are of no use.
  public Map<TopicPartition, Long> firstNeededOffsets() {
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    ledHere()
        .forEach(shard ->
            offsets.put(new TopicPartition(TOPIC, shard.index), shard.firstNeededOffset()));
    return offsets;
  }

  private Stream<Shard> ledHere() {
    return reader.shards().stream()
        .filter(shard -> shard.isLoaded() && reader.leaderOf(shard) == host.brokerId());
  }

  /// Writes changes that were decided in this step, on the segments as they are now. All count, or
  /// none.
  ///
  /// @param leaderEpoch in which this broker leads the partition; -1 where its topic is deleted
  /// @param then is done when the batch is replayed: the segments tell whether it has counted
  public void write(
      TopicIdPartition partition, int leaderEpoch, List<Change> changes, Completion<Done> then) {
    Shard shard = shardOf(partition);
    if (shard == null) {
      then.onFailed(notRead());
    } else if (leaderEpoch >= 0 && shard.of(partition).leaderEpoch() > leaderEpoch) {
      then.onFailed(new IOException("another broker now leads the partition"));
    } else {
      append(shard, leaderEpoch, changes, then);
    }
  }

  /// Makes sure that all is replayed that was written of the partition before this call. A shard's
  /// leader may be new or deposed, so its high watermark proves nothing. A record that comes back
  /// does.
  public void confirm(TopicIdPartition partition, Completion<Done> then) {
    Shard shard = shardOf(partition);
    if (shard == null) {
      then.onFailed(notRead());
      return;
    }
    confirm(shard, then);
  }

  private void confirm(Shard shard, Completion<Done> then) {
    if (!confirming.containsKey(shard.index)) {
      host.control().execute(() -> appendProbe(shard));
    }
    confirming.computeIfAbsent(shard.index, _ -> new ArrayList<>()).add(then);
  }

  /// The record is about a topic that cannot exist, so Kafka passes it over, too.
  private void appendProbe(Shard shard) {
    List<Completion<Done>> all = Invariant.present(confirming.remove(shard.index), "who asked");
    RemoteLogSegmentId nothing =
        new RemoteLogSegmentId(new TopicIdPartition(Uuid.ZERO_UUID, 0, ""), Uuid.ZERO_UUID);
    Change probe =
        new Change(
            new RemoteLogSegmentMetadataUpdate(
                nothing,
                host.nowMs(),
                Optional.empty(),
                RemoteLogSegmentState.DELETE_SEGMENT_FINISHED,
                host.brokerId()),
            null);
    append(
        shard,
        -1,
        List.of(probe),
        host.control()
            .then(
                done -> all.forEach(one -> one.onDone(done)),
                failure -> all.forEach(one -> one.onFailed(failure))));
  }

  private void append(Shard shard, int leaderEpoch, List<Change> changes, Completion<Done> then) {
    long readBelow = shard.position();
    MemoryRecords batch =
        format.encode(new SegmentRecords.Writer(readBelow, leaderEpoch, image.offset()), changes);
    wire.append(
        reader.topicId(),
        shard.index,
        batch,
        host.control().then(offset -> await(shard, readBelow, offset, then), then::onFailed));
  }

  /// A batch that lands below `readBelow` shows that the shard has lost records.
  private void await(Shard shard, long readBelow, long offset, Completion<Done> then) {
    if (reader.isCurrent(shard) && offset >= readBelow) {
      shard.await(offset, host.nanos() + CatalogWire.TIMEOUT_MS * 1_000_000L, then);
      shard.endWaits(host.nanos());
    } else {
      then.onFailed(notRead());
    }
  }

  private @Nullable Shard shardOf(TopicIdPartition partition) {
    List<Shard> shards = reader.shards();
    if (shards.isEmpty()) {
      return null;
    }
    Shard shard =
        shards.get(
            new RemoteLogMetadataTopicPartitioner(shards.size()).metadataPartition(partition));
    return shard.isLoaded() ? shard : null;
  }

  static IOException notRead() {
    return new IOException(TOPIC + " is not loaded yet");
  }

  /// Any thread.
  public void close() {
    wire.close();
  }
}

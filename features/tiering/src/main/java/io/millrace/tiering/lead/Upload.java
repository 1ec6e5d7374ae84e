package io.millrace.tiering.lead;

import io.millrace.log.tier.SealedSegment;
import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.catalog.Compacted;
import io.millrace.tiering.catalog.PartitionSegments;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.host.TierHost;
import io.millrace.tiering.host.TierTraffic;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata.CustomMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings one segment into remote storage, under an id of its own.
///
/// ```
///  the catalog names it --> the store has it --> one batch makes it live, and discards what it replaces
/// ```
///
/// What a failure or a crash leaves is named in the catalog, and the [Collector] removes it.
///
/// @param replaced live segments that it was compacted from
record Upload(
    Reign reign,
    Parcel parcel,
    List<RemoteSegment> replaced,
    @Nullable Compacted compacted,
    Completion<Done> then) {

  private static final Logger LOG = LoggerFactory.getLogger(Upload.class);

  void begin() {
    stage(this::publish);
  }

  /// Stores the segment without making it live. Failures go to `then`.
  void stage(Consumer<RemoteLogSegmentMetadata> onStored) {
    if (!reign.lasts()) {
      then.onFailed(overtaken());
      return;
    }
    TierHost host = reign.host();
    UUID random = host.world().entropy().uuid();
    Uuid id = new Uuid(random.getMostSignificantBits(), random.getLeastSignificantBits());
    SealedSegment segment = parcel.segment();
    boolean noneAborted =
        parcel.content().indexes().getOrDefault(IndexType.TRANSACTION, new byte[0]).length == 0;
    RemoteLogSegmentMetadata begun =
        new RemoteLogSegmentMetadata(
            new RemoteLogSegmentId(reign.partition().id(), id),
            segment.baseOffset(),
            segment.endOffset() - 1,
            segment.timestampMs(),
            host.brokerId(),
            host.nowMs(),
            segment.size(),
            parcel.epochs(),
            noneAborted);
    reign.write(List.of(new Change(begun, null)), reign.then(_ -> store(begun, onStored), then));
  }

  private void store(RemoteLogSegmentMetadata begun, Consumer<RemoteLogSegmentMetadata> onStored) {
    if (!mayGoOn(begun)) {
      then.onFailed(overtaken());
      return;
    }
    TierHost host = reign.host();
    Completion<Optional<CustomMetadata>> stored =
        host.control()
            .then(
                custom -> commit(begun, custom.orElse(null), onStored),
                failure -> abort(begun, failure));
    host.store()
        .upload(
            begun,
            parcel.content(),
            host.traffic()
                .counted(
                    TierTraffic.Call.COPY,
                    begun.topicIdPartition().topic(),
                    begun.segmentSizeInBytes(),
                    stored));
  }

  static RemoteLogSegmentMetadataUpdate finished(
      TierHost host, RemoteLogSegmentMetadata segment, @Nullable CustomMetadata custom) {
    return new RemoteLogSegmentMetadataUpdate(
        segment.remoteLogSegmentId(),
        host.nowMs(),
        Optional.ofNullable(custom),
        RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
        host.brokerId());
  }

  private void commit(
      RemoteLogSegmentMetadata begun,
      @Nullable CustomMetadata custom,
      Consumer<RemoteLogSegmentMetadata> onStored) {
    TierHost host = reign.host();
    RemoteLogSegmentMetadata stored = begun.createWithUpdates(finished(host, begun, custom));
    if (custom != null && custom.value().length > host.settings().customMetadataBytes()) {
      abort(
          stored,
          new IOException(
              "the store's metadata has "
                  + custom.value().length
                  + " bytes: raise remote.log.metadata.custom.metadata.max.bytes"));
    } else if (!mayGoOn(begun)) {
      abort(stored, overtaken());
    } else if (compacted == null) {
      // Replicas may delete their files before a manifest lists the copy. From here on it is not
      // aborted, since a catalog recovery may adopt it.
      host.store().metadata().writePending(stored, reign.then(_ -> onStored.accept(stored), then));
    } else {
      onStored.accept(stored);
    }
  }

  private void publish(RemoteLogSegmentMetadata stored) {
    if (!mayGoOn(stored)) {
      then.onFailed(overtaken());
      return;
    }
    TierHost host = reign.host();
    List<Change> changes = new ArrayList<>();
    changes.add(
        new Change(finished(host, stored, stored.customMetadata().orElse(null)), compacted));
    replaced.forEach(old -> changes.add(Change.discarding(host, old)));
    reign.write(changes, reign.then(_ -> onReplayed(stored), then));
  }

  private void onReplayed(RemoteLogSegmentMetadata stored) {
    PartitionSegments segments = reign.catalog().segmentsOf(stored.topicIdPartition());
    Uuid id = stored.remoteLogSegmentId().id();
    if (segments != null && segments.isLive(id)) {
      LOG.info("The {} is stored: {} bytes", segments.get(id), stored.segmentSizeInBytes());
      then.onDone(Done.DONE);
    } else {
      then.onFailed(overtaken());
    }
  }

  private boolean mayGoOn(RemoteLogSegmentMetadata begun) {
    PartitionSegments segments = reign.catalog().segmentsOf(begun.topicIdPartition());
    return reign.lasts()
        && segments != null
        && segments.get(begun.remoteLogSegmentId().id()) instanceof RemoteSegment named
        && !named.isDiscarded()
        && replaced.stream().allMatch(old -> segments.isLive(old.id()))
        && losesNoOffsets(begun, segments);
  }

  /// L1. A source may serve more offsets now than when the pass began, if a segment that overlapped
  /// it was discarded meanwhile.
  private boolean losesNoOffsets(RemoteLogSegmentMetadata begun, PartitionSegments segments) {
    return replaced.isEmpty()
        || new Coverage(segments.all(), Set.of(begun.remoteLogSegmentId().id()), replaced)
            .isCompleteFrom(reign.partition().logStartOffset());
  }

  /// For a segment that can never be live. The next leader may have deleted it before it arrived.
  private void abort(RemoteLogSegmentMetadata segment, IOException why) {
    reign
        .collector()
        .abort(
            segment, reign.host().control().then(_ -> then.onFailed(why), _ -> then.onFailed(why)));
  }

  static IOException overtaken() {
    return new IOException("the partition has changed meanwhile");
  }
}

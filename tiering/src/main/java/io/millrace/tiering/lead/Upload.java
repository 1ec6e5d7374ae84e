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
import java.util.UUID;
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
/// What a failure or a crash leaves is named in the catalog, and [Disposal] removes it.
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
    reign.write(List.of(new Change(begun, null)), reign.then(_ -> store(begun), then));
  }

  private void store(RemoteLogSegmentMetadata begun) {
    if (!mayGoOn(begun)) {
      then.onFailed(overtaken());
      return;
    }
    TierHost host = reign.host();
    Completion<Optional<CustomMetadata>> stored =
        host.control()
            .then(
                custom -> commit(begun, custom.orElse(null)), failure -> withdraw(begun, failure));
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

  private void commit(RemoteLogSegmentMetadata begun, @Nullable CustomMetadata custom) {
    TierHost host = reign.host();
    RemoteLogSegmentMetadataUpdate finished =
        new RemoteLogSegmentMetadataUpdate(
            begun.remoteLogSegmentId(),
            host.nowMs(),
            Optional.ofNullable(custom),
            RemoteLogSegmentState.COPY_SEGMENT_FINISHED,
            host.brokerId());
    RemoteLogSegmentMetadata stored = begun.createWithUpdates(finished);
    if (custom != null && custom.value().length > host.settings().customMetadataBytes()) {
      withdraw(
          stored,
          new IOException(
              "the store's metadata has "
                  + custom.value().length
                  + " bytes: raise remote.log.metadata.custom.metadata.max.bytes"));
    } else if (!mayGoOn(begun)) {
      withdraw(stored, overtaken());
    } else {
      List<Change> changes = new ArrayList<>(List.of(new Change(finished, compacted)));
      replaced.forEach(
          old -> changes.add(Change.of(host, old, RemoteLogSegmentState.DELETE_SEGMENT_STARTED)));
      reign.write(changes, reign.then(_ -> onReplayed(stored), then));
    }
  }

  private void onReplayed(RemoteLogSegmentMetadata stored) {
    PartitionSegments segments = reign.catalog().segmentsOf(stored.topicIdPartition());
    Uuid id = stored.remoteLogSegmentId().id();
    if (segments != null && segments.isLive(id)) {
      LOG.info("The {} is stored: {} bytes", segments.get(id), stored.segmentSizeInBytes());
      then.onDone(Done.DONE);
    } else if (segments != null && segments.get(id) == null) {
      withdraw(stored, overtaken());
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
        && replaced.stream().allMatch(old -> segments.isLive(old.id()));
  }

  /// For a segment that can never be live. The next leader may have deleted it before it arrived.
  private void withdraw(RemoteLogSegmentMetadata segment, IOException why) {
    reign
        .host()
        .store()
        .delete(
            segment, reign.host().control().then(_ -> then.onFailed(why), _ -> then.onFailed(why)));
  }

  static IOException overtaken() {
    return new IOException("the partition has changed meanwhile");
  }
}

package io.millrace.tiering.catalog;

import io.millrace.tiering.store.PartitionManifest;
import io.millrace.tiering.store.SegmentStore.Done;
import io.millrace.tiering.store.StoreMetadata;
import io.millrace.tiering.store.transfer.Call;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/// Selects the remote records that may be the only values of their keys, and saves them (invariant
/// 4). Compaction removes a value because a later one exists. If the log then loses the later one,
/// the key has no value at all.
record UndoneRecords(StoreMetadata store, PartitionSegments catalog, LocalLog log) {

  /// After an unclean election, the catalog still has the segments, and records how far compaction
  /// has read.
  ///
  /// @return the live segments that were compacted with the saved records
  Call<List<RemoteSegment>> saveTruncated() {
    List<RemoteLogSegmentMetadata> undone = truncated();
    List<RemoteSegment> affected = compactedBeyond(startOf(undone));
    return affected.isEmpty()
        ? Call.of(affected)
        : log.saver().save(idOf(undone), startOf(undone), undone).map(_ -> affected);
  }

  /// The live segments whose compaction has read a segment with undone records.
  List<RemoteSegment> affected() {
    return compactedBeyond(startOf(truncated()));
  }

  private List<RemoteSegment> compactedBeyond(long start) {
    return live()
        .filter(each -> each.compacted() instanceof Compacted pass && pass.belowOffset() > start)
        .toList();
  }

  private long startOf(List<RemoteLogSegmentMetadata> undone) {
    return undone.isEmpty()
        ? Long.MAX_VALUE
        : Math.max(log.logStartOffset(), undone.getFirst().startOffset());
  }

  /// The live segments that the log lacks, without spare copies. They may have the commit of a
  /// transaction that is open again, so its segments precede them.
  private List<RemoteLogSegmentMetadata> truncated() {
    long firstLacking =
        live().filter(log::lacks).mapToLong(RemoteSegment::startOffset).min().orElse(0);
    List<RemoteSegment> found = new ArrayList<>();
    for (RemoteSegment next :
        live()
            .filter(each ->
                log.lacks(each)
                    || (each.endOffset() > log.firstOpenOffset()
                        && each.startOffset() < firstLacking))
            .sorted(Comparator.comparingLong(RemoteSegment::startOffset))
            .toList()) {
      if (found.isEmpty()
          || next.endOffset() > found.getLast().endOffset()
          || next.lastEpoch() > found.getLast().lastEpoch()) {
        found.add(next);
      }
    }
    return found.stream().map(RemoteSegment::metadata).toList();
  }

  /// After a restore of all disks, only the manifest has the segments. The store keeps their list,
  /// because another restore would remove them from the trash.
  Call<Done> saveListed(PartitionManifest undone) {
    return undone.segments().isEmpty()
        ? Call.of(Done.DONE)
        : save(undone, undone.segments()).flatMap(_ -> then -> store.writeUndone(undone, then));
  }

  /// Repeats [#saveListed] for earlier restores that are newer than the restored catalog. If that
  /// has no segment, only a disk that begins after the undone offsets is known to be newer.
  ///
  /// @param reported whether this restore has an entry, so that an empty one adds nothing
  Call<Done> saveEarlier(boolean reported) {
    long catalogMs = live().mapToLong(RemoteSegment::changedMs).max().orElse(0);
    Call<List<PartitionManifest>> read = then -> store.readUndone(catalog.partition(), then);
    return read.flatMap(all ->
        all.stream()
            .filter(undone -> uploadedMs(undone) > catalogMs)
            .filter(undone ->
                catalogMs > 0 || undone.segments().getLast().endOffset() >= log.localStartOffset())
            .sorted(Comparator.comparingLong(UndoneRecords::uploadedMs))
            .map(undone -> saveRemaining(undone, reported))
            .reduce(Call.of(Done.DONE), (first, second) -> first.flatMap(_ -> second)));
  }

  /// Each leader saves what its predecessors have saved, so that the report outlives their disks.
  Call<Done> saveUnresolved() {
    if (log.isEmpty() || store.isReadOnly()) {
      return Call.of(Done.DONE);
    }
    Call<List<Map.Entry<Uuid, PartitionManifest>>> read =
        then -> store.readUnresolved(catalog.partition(), then);
    return read.flatMap(all ->
        all.stream()
            .map(it ->
                remaining(it.getValue())
                    .flatMap(segments ->
                        log.saver().save(it.getKey(), it.getValue().logStartOffset(), segments)))
            .reduce(Call.of(Done.DONE), (first, second) -> first.flatMap(_ -> second)));
  }

  private Call<List<RemoteLogSegmentMetadata>> remaining(PartitionManifest list) {
    return then -> store.complete(list.segments(), then);
  }

  /// The first segment may also have served the log, and been compacted since.
  private Call<Done> saveRemaining(PartitionManifest undone, boolean reported) {
    return remaining(undone)
        .flatMap(segments ->
            reported && segments.isEmpty() ? Call.of(Done.DONE) : save(undone, segments));
  }

  private Call<Done> save(PartitionManifest undone, List<RemoteLogSegmentMetadata> segments) {
    long start = Math.max(undone.logStartOffset(), undone.segments().getFirst().startOffset());
    return log.saver().save(idOf(undone.segments()), start, segments);
  }

  private static long uploadedMs(PartitionManifest manifest) {
    return manifest.segments().stream()
        .mapToLong(RemoteLogSegmentMetadata::eventTimestampMs)
        .max()
        .orElse(0);
  }

  private static Uuid idOf(List<RemoteLogSegmentMetadata> segments) {
    return segments.getLast().remoteLogSegmentId().id();
  }

  private Stream<RemoteSegment> live() {
    return catalog.all().stream().filter(RemoteSegment::isLive);
  }
}

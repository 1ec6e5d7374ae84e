package io.millrace.tiering.lead;

import io.millrace.log.tier.CompactedPrefix;
import io.millrace.tiering.catalog.Catalog;
import io.millrace.tiering.catalog.Change;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;

/// The uploads of a log's [CompactedPrefix]. They stay in `COPY_SEGMENT_STARTED` until all are
/// stored. Then they become live together and replace the copies of earlier leaders.
///
/// A partial prefix would lack keys whose newer values are not uploaded yet. The cleaner's
/// checkpoint cannot delimit it, because it misses interrupted passes, and batches that were
/// compacted before they were replicated. A leader change restarts the upload, and
/// `remote.copy.lag.*` does not pause it.
final class StagedPrefix {

  private final Reign reign;
  private final CompactedPrefix prefix;
  private final long startOffset;

  /// Stored but not live yet, in offset order.
  private final Map<Uuid, RemoteLogSegmentMetadata> staged = new LinkedHashMap<>();

  private long endOffset;

  StagedPrefix(Reign reign, CompactedPrefix prefix, long startOffset) {
    this.reign = reign;
    this.prefix = prefix;
    this.startOffset = startOffset;
    this.endOffset = startOffset;
  }

  long endOffset() {
    return endOffset;
  }

  boolean contains(RemoteSegment segment) {
    return staged.containsKey(segment.id());
  }

  void add(RemoteLogSegmentMetadata stored) {
    staged.put(stored.remoteLogSegmentId().id(), stored);
    endOffset = stored.endOffset() + 1;
  }

  boolean isComplete() {
    return endOffset >= prefix.completeAt();
  }

  /// Forgets the uploads that have become live.
  ///
  /// @return false if all are live, or if a change to the log or the catalog made them useless
  boolean refresh(TierView view, @Nullable CompactedPrefix current) {
    staged.keySet().removeIf(view.segments()::isLive);
    return prefix.equals(current)
        && view.log().localStartOffset() <= endOffset
        && !(isComplete() && staged.isEmpty())
        && staged.keySet().stream()
            .map(view.segments()::get)
            .allMatch(segment -> segment != null && !segment.isDiscarded());
  }

  /// Makes the uploads live. If they need several batches, the oldest go first, as in a compaction
  /// pass, so consumers see a correct log in between.
  void publish(TierView view, Completion<Done> then) {
    Set<Uuid> published = new HashSet<>();
    List<RemoteSegment> replaced = new ArrayList<>();
    List<Change> changes = new ArrayList<>();
    Queue<RemoteSegment> earlier = earlierCopies(view);
    for (RemoteLogSegmentMetadata stored : staged.values()) {
      if (changes.size() >= Catalog.MOST_CHANGES) {
        break;
      }
      published.add(stored.remoteLogSegmentId().id());
      changes.add(
          new Change(
              Upload.finished(reign.host(), stored, stored.customMetadata().orElse(null)), null));
      while (!earlier.isEmpty() && earlier.element().endOffset() <= stored.endOffset() + 1) {
        RemoteSegment old = earlier.remove();
        // A copy strictly inside the new segment is never read again, so it is collected later.
        if (old.startOffset() <= stored.startOffset() || old.endOffset() > stored.endOffset()) {
          replaced.add(old);
          changes.add(Change.discarding(reign.host(), old));
        }
      }
    }
    new Coverage(view.segments().all(), published, replaced).check(view.log().logStartOffset());
    reign.write(changes, reign.then(_ -> onReplayed(published, then), then));
  }

  /// The live segments that the remaining uploads can replace, by end offset.
  private Queue<RemoteSegment> earlierCopies(TierView view) {
    long firstStaged = staged.values().iterator().next().startOffset();
    return view.segments().all().stream()
        .filter(old -> old.isLive() && old.endOffset() > firstStaged)
        .filter(old -> Math.max(old.startOffset(), view.log().logStartOffset()) >= startOffset)
        .sorted(Comparator.comparingLong(RemoteSegment::endOffset))
        .collect(Collectors.toCollection(ArrayDeque::new));
  }

  private void onReplayed(Set<Uuid> published, Completion<Done> then) {
    TierView view = reign.view();
    if (view == null || !published.stream().allMatch(view.segments()::isLive)) {
      then.onFailed(Upload.overtaken());
    } else if (refresh(view, prefix)) {
      publish(view, then);
    } else {
      then.onDone(Done.DONE);
    }
  }
}

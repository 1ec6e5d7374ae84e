package io.millrace.tiering.lead;

import io.millrace.log.config.LogConfig;
import io.millrace.log.config.TierConfig;
import io.millrace.log.tier.SealedSegment;
import io.millrace.log.tier.SegmentExport;
import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Copies the sealed segments of a log, oldest first. A segment is copied when its records are
/// committed, decided and durable, and `remote.copy.lag.*` lets it (KIP-1241).
record Copies(Reign reign) implements Duty {

  @Override
  public @Nullable Task decide(TierView view) {
    List<SealedSegment> uncopied = view.config().tier().copies() ? view.uncopied() : List.of();
    if (uncopied.isEmpty()) {
      return null;
    }
    SealedSegment next = uncopied.getFirst();
    Long settled = TierView.ask(view.partition(), log -> log.tierable().settledBelow());
    boolean due =
        isDue(
            view.config(),
            reign.host().nowMs() - next.timestampMs(),
            view.localBytesFrom(next.endOffset()));
    // Segments before it may be empty, and are not copied.
    long start = Math.min(next.baseOffset(), view.copiedBelow());
    return due && settled != null && next.endOffset() <= settled
        ? then -> copy(next, start, then)
        : null;
  }

  /// @param newerBytes of the segments behind it
  static boolean isDue(LogConfig config, long ageMs, long newerBytes) {
    TierConfig tier = config.tier();
    long lagMs = tier.copyLagMs() == -1 ? config.localRetentionMs() : tier.copyLagMs();
    long lagBytes = tier.copyLagBytes() == -1 ? config.localRetentionBytes() : tier.copyLagBytes();
    // A timestamp in the future would hold the copy back for as long as a producer likes.
    return (lagMs >= 0 && (ageMs >= lagMs || ageMs < 0))
        || (lagBytes >= 0 && newerBytes >= lagBytes);
  }

  private void copy(SealedSegment segment, long startOffset, Completion<Done> then) {
    SegmentExport export = TierView.ask(reign.partition(), log -> log.tierable().export(segment));
    if (export == null) {
      then.onFailed(
          new IOException("the segment at offset " + segment.baseOffset() + " waits for a repair"));
      return;
    }
    Completion<Done> end =
        reign
            .host()
            .control()
            .then(
                done -> {
                  export.batches().release();
                  then.onDone(done);
                },
                failure -> {
                  export.batches().release();

                  then.onFailed(failure);
                });
    reign
        .host()
        .files()
        .submit(
            () -> Parcel.pack(export, startOffset, reign.partition()::suspect),
            reign.then(parcel -> new Upload(reign, parcel, List.of(), null, end).begin(), end));
  }
}

package io.millrace.tiering.lead;

import io.millrace.log.config.LogConfig;
import io.millrace.log.config.TierConfig;
import io.millrace.log.tier.CompactedPrefix;
import io.millrace.log.tier.SealedSegment;
import io.millrace.log.tier.SegmentExport;
import io.millrace.tiering.catalog.RemoteSegment;
import io.millrace.tiering.read.TierView;
import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Copies the sealed segments of a log, oldest first. A segment is copied when its records are
/// committed, decided and durable, and `remote.copy.lag.*` lets it (KIP-1241).
///
/// Segments that were compacted locally are copied as one unit: see [StagedPrefix].
final class Copies implements Duty {

  private final Reign reign;
  private @Nullable StagedPrefix staging;

  Copies(Reign reign) {
    this.reign = reign;
  }

  /// Whether the segment is stored and waits to become live with others.
  boolean isStaged(RemoteSegment segment) {
    return staging != null && staging.contains(segment);
  }

  @Override
  public @Nullable Task decide(TierView view) {
    CompactedPrefix prefix =
        view.config().tier().copies()
            ? TierView.ask(view.partition(), _ -> view.partition().tierable().compactedPrefix())
            : null;
    if (staging != null && !staging.refresh(view, prefix)) {
      staging = null;
    }
    if (prefix == null) {
      return null;
    }
    if (staging != null) {
      return decideStaged(view, prefix, staging);
    }
    SealedSegment next = nextSettled(view, view.copiedBelow());
    if (next == null
        || !isDue(
            view.config(),
            reign.host().nowMs() - next.timestampMs(),
            view.localBytesFrom(next.endOffset()))) {
      return null;
    }
    // Segments before it may be empty, and are not copied.
    long start = Math.min(next.baseOffset(), view.copiedBelow());
    if (Math.max(start, view.localStartOffset()) >= prefix.endOffset()) {
      return then -> copy(next, start, Upload::begin, then);
    }
    staging = new StagedPrefix(reign, prefix, prefixStart(view));
    return decideStaged(view, prefix, staging);
  }

  /// Offsets that an earlier leader copied are copied again: it may have compacted differently.
  private static long prefixStart(TierView view) {
    return view.localStartOffset();
  }

  private @Nullable Task decideStaged(TierView view, CompactedPrefix prefix, StagedPrefix staged) {
    if (staged.isComplete()) {
      return view.isStartSettled() ? then -> staged.publish(view, then) : null;
    }
    view.partition()
        .query(
            reign.leaderEpoch(),
            (_, _) -> view.partition().tierable().sealBelow(prefix.completeAt()));
    SealedSegment next = nextSettled(view, staged.endOffset());
    if (next == null) {
      return null;
    }
    Consumer<Upload> stage =
        upload ->
            upload.stage(stored -> {
              staged.add(stored);
              upload.then().onDone(Done.DONE);
            });
    return then -> copy(next, Math.min(next.baseOffset(), staged.endOffset()), stage, then);
  }

  /// The first segment that ends above the offset, if it is committed, decided and durable.
  private static @Nullable SealedSegment nextSettled(TierView view, long offset) {
    return TierView.ask(
        view.partition(),
        _ -> {
          long end =
              Math.min(
                  view.partition().lastStableOffset(), view.partition().tierable().settledBelow());
          return view.partition().tierable().sealed(offset, end).stream().findFirst().orElse(null);
        });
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

  private void copy(
      SealedSegment segment, long startOffset, Consumer<Upload> start, Completion<Done> then) {
    SegmentExport export =
        TierView.ask(reign.partition(), _ -> reign.partition().tierable().export(segment));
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
        .uploads()
        .of(reign.partition().hosted().directory())
        .submit(
            () ->
                Parcel.pack(export, startOffset, reign.host().nowMs(), reign.partition()::suspect),
            reign.then(
                parcel -> start.accept(new Upload(reign, parcel, List.of(), null, end)), end));
  }
}

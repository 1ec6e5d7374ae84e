package io.millrace.replication.follower;

/// A follower with an impaired directory sends its log start offset `s` as `-2 - s`. Unlike a tag,
/// that field is kept in fetch sessions, and keeps the follower out of an earlier release's ISR.
///
/// Such a follower still gets records, but joins the ISR only if the ISR needs it. One that cannot
/// store records *pauses*: outside the ISR it gets only offsets, so that its retention continues.
///
/// A restarted broker uses the same mark until it is ready to join.
public final class ImpairedFetch {
  /// The byte limit of a paused partition.
  public static final int PAUSED_BYTES = 0;

  private ImpairedFetch() {}

  public static long mark(long logStartOffset) {
    return -2 - logStartOffset;
  }

  public static boolean isMarked(long sent) {
    return sent < -1;
  }

  public static long logStartOffset(long sent) {
    return isMarked(sent) ? mark(sent) : sent;
  }
}

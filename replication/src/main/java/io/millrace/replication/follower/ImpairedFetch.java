package io.millrace.replication.follower;

/// A follower with an impaired directory sends its log start offset `s` as `-2 - s`. Unlike a tag,
/// that field is kept in fetch sessions, and keeps the follower out of an earlier release's ISR.
///
/// Unless the ISR needs it, such a follower gets offsets but no records, so its retention
/// continues.
public final class ImpairedFetch {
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

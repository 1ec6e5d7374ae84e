package io.millrace.metadata.identity;

/// Counts the recoveries of the quorum. Each recovery continues the metadata log at the next
/// multiple of 2^40, so any offset shows its generation, and every node of an earlier generation
/// must replace its log with a snapshot.
public final class QuorumGeneration {
  private static final int OFFSET_BITS = 40;

  private QuorumGeneration() {}

  /// @param offset in the metadata log
  public static long of(long offset) {
    return Math.max(0, offset) >>> OFFSET_BITS;
  }

  /// The log start of the next generation. The last offset in its first snapshot belongs to it too.
  public static long nextStart(long offset) {
    return ((of(offset) + 1) << OFFSET_BITS) + 1;
  }
}

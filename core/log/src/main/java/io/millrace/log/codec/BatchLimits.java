package io.millrace.log.codec;

/// How much may come out of a compressed batch that the broker has to open. Consumers are not bound
/// by it: they get batches as they were stored.
public final class BatchLimits {

  /// Any batch may hold this much: 1,024 records of 256 KiB in 16 KB of zstd are a load test.
  private static final long ALWAYS_ALLOWED = 256 << 20;

  /// And larger ones this many times their size. Repetitive JSON reaches 100.
  private static final int RATIO = 128;

  /// What an event loop decompresses itself, a few milliseconds of work. More is left to workers.
  public static final int ON_LOOP = 1 << 20;

  private static final int ALWAYS_ON_LOOP = 64 << 10;
  private static final int ON_LOOP_RATIO = 32;

  /// A record of which all has to be in memory: in a coordinator's log, or printed.
  public static final int WHOLE_RECORD = 32 << 20;

  /// A key that is loaded whole.
  public static final int KEY = 16 << 20;

  /// How far back a codec may refer, for as much has to stay in memory: zstd windows. Larger
  /// windows are fine where less than this comes out.
  static final int ZSTD_WINDOW = 32 << 20;

  /// The same for snappy blocks.
  static final int SNAPPY_WINDOW = 16 << 20;

  private BatchLimits() {}

  /// Most bytes of records that a batch of this size may hold.
  public static long contentOf(int batchBytes) {
    return Math.max(ALWAYS_ALLOWED, (long) batchBytes * RATIO);
  }

  /// The bytes that an event loop decompresses of a batch of this size. A single read from a socket
  /// can hold hundreds of small batches that expand a thousandfold.
  public static int onLoop(int batchBytes) {
    return Math.clamp((long) batchBytes * ON_LOOP_RATIO, ALWAYS_ON_LOOP, ON_LOOP);
  }
}

package io.millrace.runtime;

import java.nio.ByteBuffer;

/// Memory that the kernel copies into begins at a cache line.
///
/// `malloc` lets a large block begin 16 bytes into a page, and the kernel's source often begins
/// with a page. AMD's Zen 3 copies nine times slower where the target lies 8 or 16 bytes further
/// into its page than the source.
public final class CacheLines {

  private static final int LINE_BYTES = 64;

  /// So much more memory always holds what was asked for, from its [#first] line on.
  public static final int SLACK_BYTES = LINE_BYTES - 1;

  private CacheLines() {}

  /// A direct buffer of `bytes` that begins at a line.
  public static ByteBuffer allocate(int bytes) {
    ByteBuffer whole = ByteBuffer.allocateDirect(bytes + SLACK_BYTES);
    return whole.slice(first(whole), bytes);
  }

  /// The index at which the first line of a direct buffer begins.
  public static int first(ByteBuffer direct) {
    return Math.floorMod(-direct.alignmentOffset(0, LINE_BYTES), LINE_BYTES);
  }
}

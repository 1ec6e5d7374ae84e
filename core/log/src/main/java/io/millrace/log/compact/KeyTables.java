package io.millrace.log.compact;

import java.lang.ref.WeakReference;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/// The arrays of [KeyOffsets], handed from one compaction to the next. They are too large for the
/// young generation, so new ones would cost each compaction a full garbage collection.
///
/// Spare arrays are held weakly: a heap that needs the room takes it. Any thread.
public final class KeyTables {

  private final long memoryBytes;
  private final long guaranteedBytes;
  private long reservedBytes;

  /// By length.
  private final Map<Integer, WeakReference<long[]>> spare = new HashMap<>();

  /// @param memoryBytes most that one compaction takes for its keys
  public KeyTables(long memoryBytes) {
    this(memoryBytes, Long.MAX_VALUE);
  }

  /// For concurrent compactions, which share `memoryBytes`.
  ///
  /// @param guaranteedBytes the size that each table may reach regardless of the others
  KeyTables(long memoryBytes, long guaranteedBytes) {
    this.memoryBytes = memoryBytes;
    this.guaranteedBytes = guaranteedBytes;
  }

  /// Changes one compaction's reservation, if there is room for both of its tables.
  synchronized boolean resize(long fromBytes, long toBytes) {
    if (toBytes > guaranteedBytes && reservedBytes + toBytes > memoryBytes) {
      return false;
    }
    reservedBytes += toBytes - fromBytes;
    return true;
  }

  long memoryBytes() {
    return memoryBytes;
  }

  /// An array of zeros.
  synchronized long[] take(int length) {
    WeakReference<long[]> kept = spare.remove(length);
    long[] table = kept == null ? null : kept.get();
    if (table == null) {
      return new long[length];
    }
    Arrays.fill(table, 0);
    return table;
  }

  synchronized void giveBack(long[] table) {
    spare.put(table.length, new WeakReference<>(table));
  }
}

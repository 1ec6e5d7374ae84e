package io.millrace.runtime;

/// How much memory this process may take, as the JVM was told.
///
/// @param directBytes outside of the heap: `-XX:MaxDirectMemorySize`
/// @param heapBytes `-Xmx`
public record MemoryLimits(long directBytes, long heapBytes) {

  /// What the launcher gives a node on a machine with enough memory.
  public static final MemoryLimits USUAL = new MemoryLimits(512L << 20, 512L << 20);
}

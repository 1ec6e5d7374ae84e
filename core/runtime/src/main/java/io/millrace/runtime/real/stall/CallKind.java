package io.millrace.runtime.real.stall;

/// Disk calls with comparable latencies.
enum CallKind {
  READ,
  WRITE,
  /// Names and attributes.
  ENTRY,
  SYNC,
  /// Frees or copies blocks, and may take as long as a sync.
  REMOVAL,
  /// Takes long on a healthy disk too, and is not measured.
  BULK
}

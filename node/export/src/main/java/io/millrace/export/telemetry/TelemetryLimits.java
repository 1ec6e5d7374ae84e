package io.millrace.export.telemetry;

/// The heap that client telemetry may use. Clients choose the number, names and labels of their
/// metrics, so every stage has a limit.
final class TelemetryLimits {

  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /// A parsed Protobuf field, which may take as little as two bytes on the wire.
  private static final int FIELD_BYTES = 64;

  static final long INSTANCES_BYTES = HEAP_BYTES / 15;
  static final long QUEUED_BYTES = HEAP_BYTES / 64;
  static final long FIELDS_PER_PUSH = Math.min(HEAP_BYTES / 16 / FIELD_BYTES, 1 << 20);

  /// Also bounds the size of a scrape.
  static final long RETAINED_BYTES = Math.min(HEAP_BYTES / 15, 48 << 20);

  private TelemetryLimits() {}
}

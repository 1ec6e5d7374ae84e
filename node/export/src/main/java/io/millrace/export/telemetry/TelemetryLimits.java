package io.millrace.export.telemetry;

/// The heap that client telemetry may use. Clients choose the number, names and labels of their
/// metrics, so every stage has a limit.
final class TelemetryLimits {

  private static final long HEAP_BYTES = Runtime.getRuntime().maxMemory();

  /// Kafka's manager keeps five sensors for each client instance.
  private static final int CLIENT_BYTES = 8 << 10;

  /// A parsed Protobuf field, which may take as little as two bytes on the wire.
  private static final int FIELD_BYTES = 64;

  static final long CLIENTS = HEAP_BYTES / 16 / CLIENT_BYTES;
  static final long QUEUED_BYTES = HEAP_BYTES / 64;
  static final long FIELDS_PER_PUSH = Math.min(HEAP_BYTES / 16 / FIELD_BYTES, 1 << 20);
  static final long RETAINED_BYTES = HEAP_BYTES / 16;

  private TelemetryLimits() {}
}

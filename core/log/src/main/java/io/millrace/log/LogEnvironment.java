package io.millrace.log;

import io.millrace.log.segment.ScanMemory;
import io.millrace.runtime.World;
import java.util.function.IntSupplier;

/// What all logs of a node share.
///
/// @param producerExpiration `producer.id.expiration.ms`, which may change while the node runs: a
///   producer silent for longer is forgotten
/// @param recovery what recovery reads files through
/// @param lookups what batches are looked up with
public record LogEnvironment(
    World world,
    LogReports reports,
    IntSupplier producerExpiration,
    ScanMemory recovery,
    ScanMemory lookups) {

  public LogEnvironment(
      World world,
      LogReports reports,
      IntSupplier producerExpiration,
      int segmentRecoveryBufferBytes) {
    this(
        world,
        reports,
        producerExpiration,
        new ScanMemory(segmentRecoveryBufferBytes),
        new ScanMemory(ScanMemory.LOOKUP_BYTES));
  }

  /// With Kafka's defaults.
  public LogEnvironment(World world, LogReports reports) {
    this(world, reports, () -> 86_400_000, 1 << 20);
  }

  int producerExpirationMs() {
    return producerExpiration.getAsInt();
  }
}

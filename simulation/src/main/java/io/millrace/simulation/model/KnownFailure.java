package io.millrace.simulation.model;

import io.millrace.simulation.scenario.FaultKind;
import java.util.Optional;

/// Faults of the product that the model finds and that are not fixed yet. A run reports them and
/// continues. Each has a program in the tests; its fix removes the constant, and keeps that program
/// as a regression test.
public enum KnownFailure {
  /// Partitions stay with a leader whose disk is full. This ends the run.
  FULL_DISK_STOPS_WRITES;

  /// The known reason for a healthy majority to make no progress during this fault.
  public static Optional<KnownFailure> ofOutage(FaultKind fault) {
    return switch (fault) {
      case PERMANENT_FULL_DISK -> Optional.of(FULL_DISK_STOPS_WRITES);

      default -> Optional.empty();
    };
  }
}

package io.millrace.simulation.model;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.List;

/// Unless a plan warned of two writers, a former primary acknowledges nothing once the new one has.
final class OneClusterWrites {
  private OneClusterWrites() {}

  static void check(FinalState end) {
    long departureNanos = end.operator.departureNanos();
    List<Attempt> switches = end.operator.switches();
    for (int i = 0; i < switches.size(); i++) {
      Attempt current = switches.get(i);
      long untilNanos =
          Math.min(
              departureNanos,
              i + 1 < switches.size() ? switches.get(i + 1).sentNanos : Write.NEVER);
      List<Write> stored =
          end.clients.writes.stream()
              .filter(write ->
                  write.beganNanos > current.sentNanos
                      && write.storedNanos < untilNanos
                      && !end.operator.replacedByCommand(write.topic()))
              .toList();
      long takenOverNanos =
          stored.stream()
              .filter(write -> current.isAt(write.cluster))
              .mapToLong(write -> write.storedNanos)
              .min()
              .orElse(Write.NEVER);
      for (Write write : stored) {
        if (!current.isAt(write.cluster)
            && write.beganNanos > takenOverNanos
            && end.operator.regularFailoversAffecting(write).stream()
                .allMatch(Attempt::promisedOneWriter)) {
          throw new InvariantBroken(
              OneClusterWrites.class,
              write.items + " was acknowledged after " + current + " had taken effect");
        }
      }
    }
  }
}

package io.millrace.simulation.fault;

import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.scenario.Fault;
import java.time.Duration;
import java.util.List;

/// Sets one wall clock far ahead or back, on a running node or across a restart, and corrects it
/// later. Nothing may expire because of it.
final class WrongClock extends Incident {
  private static final List<Duration> ERRORS =
      List.of(Duration.ofHours(2), Duration.ofDays(8), Duration.ofDays(365));

  WrongClock(Context context, Fault fault) {
    super(context, fault);
  }

  @Override
  void begin() {
    long errorMs = pick(ERRORS).toMillis() * (random.nextInt(3) == 0 ? -1 : 1);
    jump(errorMs);
    after(
        SECOND + fault.lastsNanos(),
        () -> {
          jump(-errorMs);
          after(3 * SECOND, this::end);
        });
  }

  static void jump(Incident incident, SimulatedNode node, long ms) {
    incident.log(
        "the clock of " + node.name() + " jumps by " + Duration.ofMillis(ms).toHours() + " h");
    incident.context.disturbances().last(node.name(), SECOND);
    node.machine().jumpClock(ms);
  }

  private void jump(long ms) {
    jump(this, target, ms);
    if (random.nextInt(3) == 0) {
      target.kill();
      target.start();
    }
  }
}

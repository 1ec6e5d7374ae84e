package io.millrace.simulation.fault;

import io.millrace.simulation.scenario.Fault;

/// Blocks all calls to one log directory for a while. They succeed afterwards.
final class HangingDisk extends Incident {
  HangingDisk(Context context, Fault fault) {
    super(context, fault);
  }

  @Override
  void begin() {
    disturbClients(fault.lastsNanos());
    target.machine().disk().faults().hang(pickLogDirectory(), world.nanos() + fault.lastsNanos());
    after(fault.lastsNanos(), this::end);
  }
}

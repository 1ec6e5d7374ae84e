package io.millrace.demo.commerce;

import io.millrace.demo.Timeline;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Poll;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/// Alternates undisturbed load with faults, and audits each region that was active.
final class Scenario {
  private final Console console;
  private final Deployment deployment;
  private final Timeline timeline = new Timeline(System.nanoTime());
  private final EventProbe probe = new EventProbe(timeline);
  private final Map<String, Long> recoveryMs = new LinkedHashMap<>();
  private final List<Result.Audit> audits = new ArrayList<>();

  Scenario(Console console, Deployment deployment) {
    this.console = console;
    this.deployment = deployment;
  }

  Result run(Set<Fault> faults, Duration load) throws IOException, InterruptedException {
    Duration period = load.dividedBy(faults.size() + 1);
    try (probe) {
      awaitEvents();
      probe.measure(period);
      for (Fault fault : faults) {
        if (fault == Fault.REGION) {
          // The standby computes its own totals, which would hide an error of the first region.
          audit();
          deployment.startCheckout();
          awaitEvents();
        }
        announce("Killing the " + fault + ".");
        long killedNs = System.nanoTime();
        deployment.inject(fault);
        awaitEvents();
        recoveryMs.put(
            fault.toString(), TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedNs));
        probe.measure(period);
      }
      audit();
    }
    return new Result(audits, recoveryMs, probe.summary(), timeline);
  }

  private void audit() throws IOException, InterruptedException {
    announce("Stopping the checkout for an audit.");
    audits.add(deployment.audit());
  }

  /// Waits for an event that is committed from now on, and then for the backlog behind it.
  private void awaitEvents() throws IOException, InterruptedException {
    probe.follow(deployment.bootstrap());
    for (int round = 0; round < 2; round++) {
      long nowMs = System.currentTimeMillis();
      if (!Poll.until(Processes.TIMEOUT, () -> probe.latestEventMs() >= nowMs)) {
        throw CommandFailure.failed(
            "no new events arrive", "see worker.log and checkout.log in the demo's directory");
      }
    }
  }

  private void announce(String text) {
    timeline.mark(text, System.nanoTime());
    console.note(text);
  }
}

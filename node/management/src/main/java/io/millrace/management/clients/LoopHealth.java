package io.millrace.management.clients;

import io.millrace.admin.health.Problem;
import io.millrace.admin.health.ProblemKind;
import io.millrace.admin.text.ShellCommand;
import io.millrace.network.request.traffic.ApplicationUsage.Snapshot;
import io.millrace.runtime.ClientCounts;
import io.millrace.runtime.LoopLoad;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Names the largest user of a saturated connection loop.
public final class LoopHealth {
  /// With fewer requests, the loop is slow for another reason, such as a start on a busy machine.
  private static final int MIN_REQUESTS_PER_MINUTE = 600;

  private LoopHealth() {}

  public static Optional<Problem> problem(int broker, LoopLoad load, List<Snapshot> usages) {
    List<Snapshot> clients = usages.stream().filter(it -> !it.node()).toList();
    ClientCounts all =
        clients.stream().map(Snapshot::perMinute).reduce(ClientCounts.ZERO, ClientCounts::plus);
    if (!load.isSaturated() || all.requests() < MIN_REQUESTS_PER_MINUTE) {
      return Optional.empty();
    }
    Snapshot largest =
        Collections.max(clients, Comparator.comparingLong(it -> it.perMinute().loopNanos()));
    long percent = 100 * largest.perMinute().loopNanos() / Math.max(1, all.loopNanos());
    return Optional.of(
        Problem.of(
            ProblemKind.LOOP_SATURATED,
            "an event loop of broker %s is %s %% busy, with stalls of up to %s ms; %s takes %s %% of its time for clients, with %s requests/s"
                .formatted(
                    broker,
                    Math.round(100 * load.busy()),
                    load.longestTurnMs(),
                    largest.application(),
                    percent,
                    largest.perMinute().requests() / 60),
            percent < 50 || !canName(largest.latestClientId())
                ? "add cores or brokers. To compare the applications, run: millrace client list"
                : "make it batch its requests, or add cores or brokers. To limit one of its client ids, run: "
                    + new ShellCommand(
                        "quota set", "client", largest.latestClientId(), "request_percentage=10")));
  }

  /// `quota set` takes `default` for all clients, and a word with `=` for a quota.
  private static boolean canName(String clientId) {
    return !clientId.isEmpty() && !clientId.equals("default") && !clientId.contains("=");
  }
}

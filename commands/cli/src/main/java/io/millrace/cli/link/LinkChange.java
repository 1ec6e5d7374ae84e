package io.millrace.cli.link;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkClient;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.ShellCommand;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.TerminalText;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Prints the plan of a change. With `--execute`, applies it and waits until it is complete.
abstract class LinkChange<Q> extends LinkCommand {
  private static final int NAMED_TOPICS = 20;

  private final Operation<Q, LinkPlan> operation;

  @Parameters(paramLabel = "LINK", description = "The name of the link.")
  String name = "";

  @Option(names = "--execute", description = "Apply the plan. Without it, nothing changes.")
  boolean execute;

  /// Whether a status has shown the change. Brokers may have older metadata than the coordinator.
  private boolean started;

  /// The last progress of a planned switch.
  private String blocked = "";

  LinkChange(Console console, Operation<Q, LinkPlan> operation) {
    super(console);
    this.operation = operation;
  }

  abstract Q request();

  LinkPlan plan(LinkClient links) {
    return links.plan(operation, request());
  }

  @Override
  final int run(LinkClient links) {
    LinkPlan plan = plan(links);
    if (!json.wanted()) {
      print(plan);
    }
    LinkStatus status = execute ? apply(links, plan) : null;
    if (json.wanted()) {
      Map<String, Object> result = Json.object("plan", ApiJson.toMap(plan), "executed", execute);
      if (status != null) {
        result.put("status", ApiJson.toMap(status));
      }
      console.json(result);
    } else if (execute) {
      print("link " + name + " is " + (status == null ? "deleted" : status.state()));
    } else if (plan.changesLink()) {
      console.note("Nothing was changed. Add --execute to apply this plan.");
    }
    return ExitCode.OK;
  }

  private void print(LinkPlan plan) {
    print(
        "link %s%s%s: %s"
            .formatted(
                name,
                plan.link().remote().isEmpty() ? "" : ", remote " + plan.link().remote(),
                plan.remoteClusterId().isEmpty() ? "" : " (cluster " + plan.remoteClusterId() + ")",
                plan.from() == plan.to()
                    ? "already " + plan.to()
                    : Objects.toString(plan.from(), "new")
                        + " -> "
                        + Objects.toString(plan.to(), "deleted")));
    List<String> topics = plan.topics();
    print(
        "  "
            + Counts.of(topics.size(), "topic")
            + (topics.isEmpty() ? "" : ": ")
            + String.join(", ", topics.stream().limit(NAMED_TOPICS).toList())
            + (topics.size() > NAMED_TOPICS ? ", ... (--json lists all)" : ""));
    if (plan.assessment() instanceof LinkPlan.Assessment it) {
      print("  source: " + (it.sourceReachable() ? "reachable" : "unreachable"));
      print(
          "  not mirrored: "
              + (it.lag() instanceof Long lag
                  ? Counts.of(lag, "offset")
                  : "unknown, at least " + Counts.of(it.lastKnownLag(), "offset"))
              + "; rpo_ms "
              + Objects.toString(it.rpoMs(), "unknown"));
    }
    plan.steps().forEach(step -> print("  - " + step));
    Map<String, String> labels = new HashMap<>();
    plan.review()
        .risks()
        .forEach(risk ->
            labels.put(
                risk.detail(),
                (risk.consentRequired() ? " [requires --accept " : " [") + risk.kind() + "]"));
    plan.warnings()
        .forEach(warning -> print("  warning: " + warning + labels.getOrDefault(warning, "")));
    console.flush();
  }

  /// @return null if the link was deleted
  private @Nullable LinkStatus apply(LinkClient links, LinkPlan plan) {
    progress = "applying the plan";
    links.apply(operation, request());
    LinkState target = plan.to();
    if (target == null) {
      return null;
    }
    progress = "waiting for the status";
    Deadline.current()
        .explain(() ->
            new CommandFailure(
                ExitCode.UNREACHABLE,
                "link " + name + " has not completed the change: " + progress,
                "the brokers continue it; repeat this command to wait again"
                    + (target.isSwitching()
                        ? ", or cancel: " + new ShellCommand("link resume", name).flag("--execute")
                        : "")));
    return links.await(
        name,
        ChronoUnit.FOREVER.getDuration(),
        status -> {
          String condition =
              status.state().acceptsWrites() && !status.writable()
                  ? "all partitions to accept writes"
                  : status.waitingFor();
          progress =
              TerminalText.oneLine(
                  status.state()
                      + (condition == null ? "" : ", waiting for " + condition)
                      + status.problems().stream().findFirst().map(it -> "; " + it).orElse(""));
          started |=
              plan.from() == target
                  // The broker plans again, and changes nothing if the mirror has responded
                  // meanwhile.
                  || (plan.from() == LinkState.PRIMARY && operation.equals(LinkOperations.FAILOVER))
                  || status.state() != plan.from()
                  || status.epoch() > plan.epoch()
                  || (plan.entry() instanceof LedgerEntry entry
                      && status.history().stream()
                          .anyMatch(it -> it.sequence() >= entry.sequence()));
          if (target.isSwitching()) {
            checkTimeout(
                plan.entry() instanceof LedgerEntry entry ? entry.epoch() : plan.epoch(), status);
          }
          return started && isComplete(plan, target, status);
        });
  }

  /// Fails once the brokers have cancelled the switch, and the source has confirmed that.
  private void checkTimeout(int epoch, LinkStatus status) {
    if (status.state().isSwitching()) {
      blocked = progress;
    }
    if (!(timeoutOf(epoch, status) instanceof Long timeoutMs)) {
      return;
    }
    String timedOut =
        "link " + name + " has not completed the change in " + timeoutMs / 1_000 + " s: " + blocked;
    // The history can be newer than the state.
    if (status.state() != LinkState.CANCELLING && !status.state().isSwitching()) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          timedOut + ". It is cancelled, and the source accepts writes again",
          "remove the cause, or raise --timeout, and repeat this command");
    }
    Deadline.current()
        .explain(() ->
            new CommandFailure(
                ExitCode.UNREACHABLE,
                timedOut
                    + ". It is cancelled, but the source has not confirmed that, and may still refuse writes",
                "it accepts them again as soon as this cluster reaches it. Writing here instead could lose records: "
                    + new ShellCommand("link failover", name)));
  }

  /// Null unless the switch of this epoch has exceeded its timeout.
  private static @Nullable Long timeoutOf(int epoch, LinkStatus status) {
    return status.history().stream()
        .filter(it -> it.state() == LinkState.CANCELLING && it.epoch() == epoch + 1)
        .findFirst()
        .map(LedgerEntry::timeoutMs)
        .orElse(null);
  }

  private boolean isComplete(LinkPlan plan, LinkState target, LinkStatus status) {
    LinkState state = status.state();
    return switch (target) {
      case MIRRORING, PAUSED, FENCED, DEMOTED -> true;
      case CANCELLING -> state != target;
      case PROMOTING, REVERSING, FAILING_OVER, FAILED_OVER, PRIMARY, STOPPED -> {
        if (status.epoch() > plan.epoch()
            && (state == LinkState.MIRRORING || state == LinkState.DEMOTED)) {
          throw CommandFailure.failed(
              "link " + name + " is " + state + ": the switch was cancelled or superseded",
              new ShellCommand("link status", name).toString());
        }
        yield state.acceptsWrites()
            && status.writable()
            && (!operation.equals(LinkOperations.REVERSE) || state == LinkState.PRIMARY);
      }
    };
  }
}

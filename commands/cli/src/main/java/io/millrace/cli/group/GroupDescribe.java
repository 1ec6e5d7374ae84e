package io.millrace.cli.group;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.Operation;
import io.millrace.admin.client.Futures;
import io.millrace.admin.group.GroupProgress;
import io.millrace.admin.group.GroupReader;
import io.millrace.admin.group.GroupRebalances;
import io.millrace.admin.group.GroupRebalances.Rebalance;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.PartitionLag;
import io.millrace.admin.health.Observations;
import io.millrace.admin.report.KeyOrderStatus;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.report.ShareRetention;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.ShellCommand;
import io.millrace.admin.topic.LogRange;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.TerminalText;
import io.millrace.toolkit.client.Failures;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/// `millrace group describe`.
@Command(
    name = "describe",
    description =
        "Show a group: state, members, offsets, lag, rebalances, and a share group's locks.")
public final class GroupDescribe extends AdminCommand {
  @Parameters(arity = "1..*", paramLabel = "GROUP", description = "The groups.")
  List<String> groups = List.of();

  public GroupDescribe(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    return each(
        groups,
        name -> {
          GroupSnapshot group =
              Failures.call("group " + name, () -> new GroupReader(admin).read(name));
          describe(
              group,
              group.progress(LogRange.read(admin, GroupSnapshot.partitions(List.of(group)))),
              shareReport(admin, group, SharePartitionStatus.OPERATION, "locks"),
              shareReport(admin, group, ShareRetention.OPERATION, "failed and expiring records"),
              rebalances(admin, name));
        });
  }

  /// Null if unknown. Apache Kafka and earlier releases do not record them.
  private @Nullable List<Rebalance> rebalances(Admin admin, String group) {
    var response =
        new ManagementClient(admin, client.timeoutSeconds() * 1_000)
            .read(GroupRebalances.OPERATION, new GroupRebalances.Request(group));
    var report = Observations.await(response).known().orElse(null);
    if (report == null) {
      return null;
    }
    List<Rebalance> found =
        report.brokers().values().stream()
            .flatMap(List::stream)
            .flatMap(it -> it.recent().stream())
            .toList();
    return found.isEmpty() && !report.unavailable().isEmpty() ? null : found;
  }

  /// Only Millrace's brokers report them.
  private <T> List<T> shareReport(
      Admin admin,
      GroupSnapshot group,
      Operation<SharePartitionStatus.Request, ClusterReport<List<T>>> operation,
      String subject) {
    if (group.type() != GroupType.SHARE) {
      return List.of();
    }
    try {
      var report =
          Futures.get(
              new ManagementClient(admin, client.timeoutSeconds() * 1_000)
                  .read(operation, new SharePartitionStatus.Request(List.of(group.id()))));
      report
          .unavailable()
          .forEach((id, reason) ->
              console.note(subject + " on broker " + id + " are unknown: " + reason));
      return report.brokers().values().stream().flatMap(List::stream).toList();
    } catch (ApiException e) {
      console.note(subject + " are unknown: " + e.getMessage());
      return List.of();
    }
  }

  private void describe(
      GroupSnapshot group,
      GroupProgress progress,
      List<SharePartitionStatus> windows,
      List<ShareRetention> retention,
      @Nullable List<Rebalance> rebalances) {
    List<Map<String, Object>> members = group.members().stream().map(this::describe).toList();
    if (json.wanted()) {
      Map<String, Object> described =
          Json.object(
              "group", group.id(),
              "type", group.type().toString(),
              "state", group.state().toString(),
              "assignor", group.assignor(),
              "members", members,
              "offsets", LagOutput.json(progress));
      if (group.type() == GroupType.SHARE) {
        described.put("share_partitions", windows.stream().map(ApiJson::toMap).toList());
        described.put("share_retention", retention.stream().map(ApiJson::toMap).toList());
      }
      described.put(
          "rebalances",
          rebalances == null ? null : rebalances.stream().map(ApiJson::toMap).toList());
      console.json(described);
    } else {
      print(group, members, progress, windows, retention);
      if (rebalances != null) {
        rebalances.forEach(this::print);
      }
    }
  }

  private Map<String, Object> describe(GroupSnapshot.Member member) {
    return Json.object(
        "member",
        member.id(),
        "client",
        member.client(),
        "host",
        member.host(),
        "partitions",
        member.assigned().stream().map(Object::toString).sorted().toList());
  }

  private void print(
      GroupSnapshot group,
      List<Map<String, Object>> members,
      GroupProgress progress,
      List<SharePartitionStatus> windows,
      List<ShareRetention> retention) {
    console.line(
        TerminalText.oneLine(group.id())
            + "  "
            + group.type()
            + "  "
            + group.state()
            + "  members "
            + members.size());
    for (Map<String, Object> member : members) {
      String client = TerminalText.oneLine(String.valueOf(member.get("client")));
      console.line("  " + client + " " + member.get("host") + " " + member.get("partitions"));
    }
    for (PartitionLag lag : progress.partitions()) {
      console.line(
          String.format(
              Locale.ROOT,
              "  %s  offset %s  end %s  lag %s%s",
              lag.partition(),
              Objects.toString(lag.committed(), "none"),
              lag.range() == null ? "unknown" : lag.range().end(),
              Objects.toString(lag.lag(), "unknown"),
              LagOutput.expired(lag.expired())));
      windows.stream().filter(it -> it.id().equals(lag.partition())).forEach(this::print);
      retention.stream().filter(it -> it.id().equals(lag.partition())).forEach(this::print);
    }
  }

  private void print(Rebalance rebalance) {
    console.line(
        "  rebalance %s  %s  %s"
            .formatted(
                Instant.ofEpochSecond(rebalance.timeMs() / 1_000),
                rebalance.durationMs() == null ? "in progress" : rebalance.durationMs() + " ms",
                TerminalText.oneLine(rebalance.reason())));
  }

  private void print(ShareRetention retention) {
    if (retention.failed() > 0) {
      console.line(
          "    warning: %s (offsets %s); to deliver again: %s"
              .formatted(
                  Counts.of(retention.failed(), "failed record"),
                  retention.describeFailedOffsets(),
                  TerminalText.oneLine(
                      new ShellCommand("group retry", retention.group())
                          .flag("--execute")
                          .toString())));
    }
    if (retention.failedExpiring() > 0) {
      console.line(
          "    warning: retention will soon delete "
              + Counts.of(retention.failedExpiring(), "failed record"));
    }
    if (retention.failedLost() > 0) {
      console.line(
          "    warning: "
              + Counts.of(retention.failedLost(), "failed record")
              + " deleted by retention or a trim, or beyond the limit");
    }
    if (retention.deleted() > 0) {
      console.line(
          "    warning: "
              + Counts.of(retention.deleted(), "unfinished record")
              + " deleted by retention or a trim");
    }
    if (retention.expiring() > 0) {
      console.line(
          "    warning: retention will soon delete "
              + Counts.of(retention.expiring(), "unfinished record"));
    }
  }

  private void print(KeyOrderStatus order) {
    console.line(
        "    waiting for their key %s  held keys %s".formatted(order.waiting(), order.heldKeys()));
    if (order.blocker() instanceof KeyOrderStatus.Blocker blocker) {
      console.line("    " + TerminalText.oneLine(blocker.describe()));
    }
    if (order.limitReached()) {
      console.line("    warning: the limit of waiting records is reached, so later keys wait too");
    }
  }

  private void print(SharePartitionStatus window) {
    console.line(
        "    locked %s  in back-off %s  redelivered %s  dead letters %s"
            .formatted(
                window.locked(),
                window.backoff(),
                window.totals().redelivered(),
                window.totals().deadLettered()));
    if (window.startDeliveries() > 0) {
      console.line(
          "    "
              + (window.windowFull() ? "window full: " : "")
              + TerminalText.oneLine(window.describeStart()));
    }
    if (window.order() instanceof KeyOrderStatus order) {
      print(order);
    }
    if (!window.failure().isEmpty()) {
      console.line("    " + TerminalText.oneLine(window.failure()));
    }
  }
}

package io.millrace.console.cluster;

import io.millrace.admin.health.Diagnosis;
import io.millrace.admin.health.Problem;
import io.millrace.admin.text.Counts;
import io.millrace.config.AuditSettings;
import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import io.millrace.console.figures.ClientLoad;
import io.millrace.console.figures.Cluster;
import io.millrace.console.figures.Flow;
import io.millrace.console.figures.Traffic;
import io.millrace.console.group.GroupCalls;
import io.millrace.console.group.GroupRow;
import io.millrace.server.NodeView;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The call `overview`: is anything wrong, since when, and what to do.
final class Overview implements CallHandler {

  private static final int SLOWEST = 5;
  private static final int MOST_TROUBLES = 50;

  /// The verdict on brokers does not wait longer for the first look at all groups.
  private static final Duration PATIENCE = Duration.ofMillis(150);

  private final NodeView node;
  private final Cluster cluster;
  private final BrokerRows brokers;
  private final GroupCalls groups;
  private final Today today;

  Overview(NodeView node, Cluster cluster, BrokerRows brokers, GroupCalls groups, Today today) {

    this.node = node;
    this.cluster = cluster;
    this.brokers = brokers;
    this.groups = groups;
    this.today = today;
  }

  record Verdict(String level, String text) {}

  record Trouble(
      String level, String what, @Nullable Long since, String next, @Nullable String link) {}

  /// @param load null for a user who may not describe the cluster
  /// @param groups null while their coordinators are still being asked
  record All(
      Verdict verdict,
      List<Trouble> troubles,
      Flow flow,
      @Nullable ClientLoad load,
      List<BrokerRow> brokers,
      @Nullable List<GroupRow> groups,
      List<?> changes,
      boolean changesKnown) {}

  @Override
  public void handle(Call call) throws IOException, InterruptedException {
    Sight sight = Sight.of(call.visitor(), node);
    cluster.prefetch();
    Diagnosis diagnosis = cluster.diagnosis(sight::topic);
    List<Trouble> troubles = new ArrayList<>();
    for (Problem problem : diagnosis.problems()) {
      if (sight.problem(problem)) {
        troubles.add(trouble(problem));
      }
    }
    if (sight.cluster() && !diagnosis.skipped().isEmpty()) {
      troubles.add(skipped(diagnosis.skipped()));
    }
    boolean complete = groups.areKnownWithin(PATIENCE);
    if (complete && !groups.isComplete()) {
      troubles.add(
          new Trouble(
              "warn",
              groups.omitted() > 0
                  ? "The list omits "
                      + Counts.of(groups.omitted(), "group")
                      + ". Active groups come first."
                  : "Some groups may not be listed: a group coordinator is unavailable.",
              null,
              "See the brokers",
              "/brokers"));
    }
    List<GroupRow> slow =
        complete
            ? groups.visible(call.visitor()).stream().filter(GroupCalls::isBehind).toList()
            : List.of();
    List<GroupRow> stuck = slow.stream().filter(Overview::needsAttention).toList();
    int count = troubles.size() + stuck.size();
    stuck.stream().limit(SLOWEST).map(Overview::trouble).forEach(troubles::add);
    if (stuck.size() > SLOWEST) {
      troubles.add(
          new Trouble(
              "warn",
              String.format(Locale.ROOT, "%,d groups in total are falling behind.", stuck.size()),
              null,
              "See them",
              "/groups?only=behind"));
    }
    call.answer(
        new All(
            verdict(diagnosis, count, complete, sight),
            troubles.stream().limit(MOST_TROUBLES).toList(),
            sight.cluster() ? cluster.traffic().flow() : Traffic.unknown(),
            sight.cluster() ? cluster.traffic().load() : null,
            brokers.rows(sight),
            complete ? slow.stream().limit(SLOWEST).toList() : null,
            sight.cluster() ? today.changes(call.visitor()) : List.of(),
            sight.cluster() && AuditSettings.of(node.config().values().originals()).wanted()));
  }

  /// Only `health` can tell a failed consumer from a job between its runs.
  private static boolean needsAttention(GroupRow group) {
    return group.reason() != null && (group.members() > 0 || group.kind().equals("share"));
  }

  private static Verdict verdict(Diagnosis diagnosis, int troubles, boolean complete, Sight sight) {
    int unwritable = diagnosis.unwritable().size();
    if (!diagnosis.healthy()) {
      return new Verdict(
          "bad",
          unwritable > 0
              ? "Writes to %,d of %,d partitions are refused."
                  .formatted(unwritable, diagnosis.partitions())
              : "All partitions are available, but an outage is likely soon.");
    }
    // The ACLs may hide topics, and the problems of the cluster.
    if (troubles == 0 && diagnosis.partitions() == 0 && !sight.allTopics()) {
      return new Verdict(
          sight.cluster() ? "ok" : "warn",
          "There is no topic that you may see. An administrator can grant access with an ACL.");
    }
    if (troubles == 0 && !sight.cluster()) {
      return new Verdict("ok", "Your topics are served. You may not see the rest of the cluster.");
    }
    if (troubles == 0 && !complete) {
      return new Verdict("ok", "Everything is served.");
    }
    return switch (troubles) {
      case 0 ->
          new Verdict(
              "ok",
              diagnosis.partitions() == 0 ? "All is well. There is no topic yet." : "All is well.");
      case 1 -> new Verdict("warn", "Everything is served. One thing needs a look.");
      default ->
          new Verdict(
              "warn",
              String.format(
                  Locale.ROOT, "Everything is served. %,d things need a look.", troubles));
    };
  }

  private Trouble trouble(Problem problem) {
    return new Trouble(
        problem.kind().isError() ? "bad" : "warn",
        sentence(problem.text()),
        cluster.since(problem).orElse(null),
        sentence(problem.remedy()),
        problem.partitions().isEmpty() ? "/brokers" : "/topics?only=trouble");
  }

  private static Trouble skipped(List<Diagnosis.Skipped> checks) {
    String reasons =
        checks.stream()
            .map(it -> sentence(it.check().replace('_', ' ') + ": " + it.reason()))
            .collect(Collectors.joining(" "));
    return new Trouble("warn", "Some health checks were skipped.", null, reasons, "/brokers");
  }

  /// A trailing command gets no period, so that it can be copied.
  private static String sentence(String text) {
    String end = text.contains(": millrace ") ? "" : ".";
    return text.isEmpty() ? "" : Character.toUpperCase(text.charAt(0)) + text.substring(1) + end;
  }

  private static Trouble trouble(GroupRow group) {
    return new Trouble(
        "warn",
        group.id() + ": " + group.reason() + ".",
        group.since(),
        "See the group",
        "/groups?g=" + URLEncoder.encode(group.id(), StandardCharsets.UTF_8));
  }
}

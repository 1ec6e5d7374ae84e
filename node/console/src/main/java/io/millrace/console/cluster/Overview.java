package io.millrace.console.cluster;

import io.millrace.admin.health.Diagnosis;
import io.millrace.admin.health.Problem;
import io.millrace.admin.text.Counts;
import io.millrace.config.AuditSettings;
import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import io.millrace.console.call.Coverage;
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
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;

/// The call `overview`: is anything wrong, since when, and what to do.
final class Overview implements CallHandler {

  private static final int SLOWEST = 10;
  private static final int MAX_SKIP_REASONS = 3;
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
      boolean changesKnown,
      Coverage troublesCoverage,
      Coverage loadCoverage,
      Coverage groupsCoverage,
      Coverage changesCoverage) {}

  @Override
  public void handle(Call call) throws IOException, InterruptedException {
    Sight sight = Sight.of(call.visitor(), node);
    cluster.prefetch();
    Diagnosis diagnosis = cluster.diagnosis(sight::topic);
    List<Trouble> troubles = new ArrayList<>();
    Set<String> reported = new HashSet<>();
    for (Problem problem : diagnosis.problems()) {
      if (sight.problem(problem)) {
        troubles.add(trouble(problem));
        reported.addAll(problem.groups());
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
              String.valueOf(groups.coverage().reason()),
              null,
              "See the brokers",
              "/brokers"));
    }
    List<GroupRow> slow =
        complete
            ? groups.visible(call.visitor()).stream().filter(GroupCalls::isBehind).toList()
            : List.of();
    slow.stream()
        .filter(it -> it.remedy() != null && !reported.contains(it.id()))
        .map(Overview::trouble)
        .forEach(troubles::add);
    Coverage ofGroups =
        complete
            ? groups.coverage(call.visitor())
            : Coverage.cut("The groups are not checked yet.");
    Coverage ofTroubles =
        Coverage.first(MOST_TROUBLES, troubles.size())
            .and(ofGroups)
            .and(
                Coverage.failed("Some health checks were skipped.")
                    .when(!diagnosis.skipped().isEmpty()))
            .and(Coverage.visibleTo(call.visitor(), ResourceType.TOPIC))
            .and(
                Coverage.filtered("You may not see the problems of the cluster.")
                    .when(!sight.cluster()));
    Today.Changes changes =
        sight.cluster()
            ? today.changes(call.visitor(), startOfDayMs(call))
            : new Today.Changes(List.of(), Coverage.needs(AclOperation.DESCRIBE));
    call.answer(
        new All(
            verdict(diagnosis, troubles.size(), complete ? slow : null, ofTroubles, sight),
            troubles.stream().limit(MOST_TROUBLES).toList(),
            sight.cluster() ? cluster.traffic().flow() : Traffic.unknown(),
            sight.cluster() ? cluster.traffic().load() : null,
            brokers.rows(sight),
            complete ? slow.stream().limit(SLOWEST).toList() : null,
            changes.rows(),
            sight.cluster() && AuditSettings.of(node.config().values().originals()).wanted(),
            ofTroubles,
            Coverage.without(cluster.silentBrokers()).when(sight.cluster()),
            ofGroups.and(Coverage.first(SLOWEST, slow.size())),
            changes.coverage()));
  }

  private static long startOfDayMs(Call call) {
    return call.parameter("since") instanceof String since && since.matches("\\d{1,18}")
        ? Long.parseLong(since)
        : Instant.now().truncatedTo(ChronoUnit.DAYS).toEpochMilli();
  }

  /// @param behind null while the groups are unknown
  private static Verdict verdict(
      Diagnosis diagnosis,
      int troubles,
      @Nullable List<GroupRow> behind,
      Coverage coverage,
      Sight sight) {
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
    if (troubles == 0 && behind == null) {
      return new Verdict("unknown", "Everything is served. Groups are not checked yet.");
    }
    if (troubles == 0 && behind != null && !behind.isEmpty()) {
      return new Verdict(
          "ok",
          "Everything is served. "
              + Counts.of(behind.size(), "group")
              + (behind.size() == 1 ? " is behind." : " are behind."));
    }
    if (troubles == 0 && coverage.reason() != null) {
      return new Verdict(
          coverage.state() == Coverage.State.FILTERED ? "ok" : "unknown",
          "No problem was found. " + coverage.reason());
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
        !problem.groups().isEmpty()
            ? link(problem.groups().getFirst())
            : problem.partitions().isEmpty() ? "/brokers" : "/topics?only=trouble");
  }

  /// A node that is down fails many checks for the same reason.
  private static Trouble skipped(List<Diagnosis.Skipped> checks) {
    Map<String, List<String>> byReason =
        checks.stream()
            .collect(
                Collectors.groupingBy(
                    Diagnosis.Skipped::reason,
                    LinkedHashMap::new,
                    Collectors.mapping(it -> it.check().replace('_', ' '), Collectors.toList())));
    String reasons =
        byReason.entrySet().stream()
            .limit(MAX_SKIP_REASONS)
            .map(it ->
                sentence(
                    (it.getValue().size() == 1
                            ? it.getValue().getFirst()
                            : Counts.of(it.getValue().size(), "check"))
                        + ": "
                        + it.getKey()))
            .collect(Collectors.joining(" "));
    return new Trouble(
        "warn",
        "Some health checks were skipped.",
        null,
        byReason.size() > MAX_SKIP_REASONS
            ? reasons + " To see the others, run: millrace health"
            : reasons,
        "/brokers");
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
        link(group.id()));
  }

  private static String link(String group) {
    return "/groups?g=" + URLEncoder.encode(group, StandardCharsets.UTF_8);
  }
}

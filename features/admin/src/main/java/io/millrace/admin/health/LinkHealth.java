package io.millrace.admin.health;

import io.millrace.admin.link.LinkGap;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkProblem;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.text.Counts;
import io.millrace.admin.text.Durations;
import io.millrace.admin.text.ShellCommand;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds links that do not protect their topics, and switches that have not completed.
public final class LinkHealth {
  public static final long MAX_RPO_MS = 60_000;

  private LinkHealth() {}

  public static FeatureCheck<?, ?> check() {
    return new FeatureCheck<>(
        "links",
        LinkOperations.STATUS,
        new LinkOperations.LinkQuery(null),
        links -> links.stream().flatMap(link -> problems(link).stream()).toList());
  }

  /// The texts name no topic, because health is also shown to users who may not describe them all.
  public static List<Problem> problems(LinkStatus link) {
    List<Problem> problems = new ArrayList<>();
    long failed =
        link.topics().stream()
            .filter(topic -> topic.failure() != null && !topic.isDeletedAtSource())
            .count();
    if (failed > 0) {
      problems.add(
          problem(
              link,
              ProblemKind.LINK_FAILING,
              "has stopped mirroring " + Counts.of(failed, "topic"),
              "status"));
    } else if (link.problemKinds().contains(LinkProblem.Kind.CAN_SKIP)) {
      problems.add(
          problem(
              link,
              ProblemKind.LINK_FAILING,
              "has copied offsets with which groups can skip records; link mesh prevents that",
              "status"));
    } else if (link.problemKinds().contains(LinkProblem.Kind.WORKERS)) {
      problems.add(
          problem(
              link,
              ProblemKind.LINK_FAILING,
              "has workers that can repeat or miss records",
              "status"));
    } else if (!link.problems().isEmpty()) {
      problems.add(
          problem(
              link,
              ProblemKind.LINK_FAILING,
              "reports " + Counts.of(link.problems().size(), "error"),
              "status"));
    }
    if (link.state() == LinkState.MIRRORING
        && !problems.isEmpty()
        && link.rpoMs() instanceof Long rpoMs
        && rpoMs > MAX_RPO_MS) {
      problems.add(
          problem(link, ProblemKind.LINK_BROKEN, "no longer protects new records", "status"));
    }
    if (link.problemKinds().contains(LinkProblem.Kind.TWO_PRIMARIES)) {
      problems.add(
          problem(
              link, ProblemKind.LINK_BROKEN, "has two primaries, and needs a decision", "status"));
    }
    long missed = LinkGap.unacknowledgedOffsets(link.gaps());
    if (missed > 0) {
      String name = link.link().name();
      problems.add(
          Problem.of(
              ProblemKind.LINK_GAP,
              "link "
                  + name
                  + " has never mirrored "
                  + Counts.of(missed, "offset")
                  + " that the source deleted",
              new ShellCommand("link resume", name)
                  + " --accept "
                  + Risk.Kind.LOSES_RECORDS
                  + " --execute"));
    }
    Problem ofState =
        switch (link.state()) {
          case MIRRORING -> lagging(link);
          case PAUSED ->
              problem(link, ProblemKind.LINK_PAUSED, "is paused, so its lag is unknown", "resume");
          case PROMOTING, REVERSING, CANCELLING, FAILING_OVER, FENCED, DEMOTED ->
              problem(
                  link,
                  ProblemKind.LINK_SWITCHING,
                  "is " + link.state() + ": its topics reject writes in this cluster",
                  "status");
          case FAILED_OVER ->
              problem(
                  link,
                  ProblemKind.LINK_UNHEALED,
                  "has failed over, and the former primary may still accept writes",
                  "report");
          case PRIMARY, STOPPED -> null;
        };
    if (ofState != null) {
      problems.add(ofState);
    }
    return problems;
  }

  private static @Nullable Problem lagging(LinkStatus link) {
    Long rpoMs = link.rpoMs();
    if (link.topics().stream().allMatch(LinkStatus.LinkedTopicStatus::isDeletedAtSource)) {
      return problem(link, ProblemKind.LINK_LAGGING, "mirrors no topic", "status");
    }
    if (rpoMs == null) {
      return problem(link, ProblemKind.LINK_LAGGING, "has an unknown RPO", "status");
    }
    if (link.lag() == null && rpoMs <= MAX_RPO_MS) {
      return problem(link, ProblemKind.LINK_LAGGING, "has an unknown lag", "status");
    }
    return rpoMs > MAX_RPO_MS
        ? problem(
            link,
            ProblemKind.LINK_LAGGING,
            "is " + Durations.rounded(rpoMs) + " behind its source",
            "status")
        : null;
  }

  private static Problem problem(LinkStatus link, ProblemKind kind, String text, String command) {
    String name = link.link().name();
    return Problem.of(
        kind, "link " + name + " " + text, new ShellCommand("link " + command, name).toString());
  }
}

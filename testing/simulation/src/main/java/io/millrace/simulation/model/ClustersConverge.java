package io.millrace.simulation.model;

import io.millrace.admin.health.HealthReport;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.scenario.Topology;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// After the faults and the remedies, every cluster is healthy and no transaction stays open. If
/// the operator followed the runbooks, every switch has ended, and its report is complete.
final class ClustersConverge {
  private ClustersConverge() {}

  static void check(FinalState end) {
    boolean regular =
        end.operator.followedRunbook()
            && end.program.topicNames().stream().allMatch(end.operator::leftUsable)
            && !end.operator.any(it -> it.is("links/promote"));
    for (ClusterView view : end.views()) {
      require(
          view.health().problems().stream()
              .noneMatch(it -> it.severity().equals("error") && !isExpected(end, view, it)),
          view,
          view.health().problems());
      require(
          view.health().skipped().stream().allMatch(it -> needsUnreadableRecords(view, it.check())),
          view,
          view.health().skipped());
      view.links()
          .forEach(link ->
              require(
                  !link.problems().toString().contains(LinkStatus.UNREADABLE_OFFSET),
                  view,
                  link.problems()));
      if (regular) {
        requireLinks(end, view);
        for (LinkStatus link : view.links()) {
          require(
              link.state() == LinkState.PRIMARY || link.state() == LinkState.MIRRORING, view, link);
          // A third cluster reports the switches of the other two as errors.
          if (end.operator.switches().isEmpty()
              || end.program.links().size() == 1
              || end.program.topology() == Topology.MESH) {
            require(
                !view.warnsOfLinks()
                    || end.grant(Excuse.LINK_WARNING, view.name(), awaitsRevocation(end, link)),
                view,
                link);
            view.reports()
                .values()
                .forEach(report ->
                    require(
                        report.complete() || ReportsAreExact.mayBeUncertain(end, report),
                        view,
                        report));
          }
        }
        if (end.operator.isPrimary(view.name())) {
          view.logs()
              .forEach((partition, log) ->
                  require(log.stable(), view, "an open transaction in " + partition));
        }
      }
    }
  }

  /// Other rules judge links, which an operator may have broken, and missing records.
  private static boolean isExpected(FinalState end, ClusterView view, HealthReport.Entry problem) {
    String kind = problem.kind();
    return end.grant(
            Excuse.LINK_WARNING,
            view.name(),
            kind.equals("link_broken") && mayHaveBrokenLink(end, view))
        || (kind.equals(ClusterView.REMOTE_UNREADABLE)
            && problem.partitions().stream()
                .allMatch(it -> end.operator.mayLackRemoteSegments(view.name(), it)))
        || (kind.equals(MissingKeysReturn.PROBLEM)
            && (end.faults.restores().findAny().isPresent()
                || end.operator.any(it -> it.has("type", "unclean"))));
  }

  /// Without a switch, only an event at a mirror or at one of its sources can stop its link.
  private static boolean mayHaveBrokenLink(FinalState end, ClusterView view) {
    Set<String> clusters = new TreeSet<>(List.of(view.name(), end.program.origin()));
    view.links().forEach(link -> clusters.add(link.link().remote()));
    return !end.operator.switches().isEmpty()
        || end.program.topicNames().stream().anyMatch(end.operator::blockedByCommand)
        || clusters.stream().anyMatch(it -> end.operator.replacementNanos(it) != Write.NEVER);
  }

  /// That check looks up timestamps, which needs the remote segments.
  private static boolean needsUnreadableRecords(ClusterView view, String check) {
    return check.equals("share retention")
        && view.health().problems().stream()
            .anyMatch(it -> it.kind().equals(ClusterView.REMOTE_UNREADABLE));
  }

  /// The other rules apply only to the primaries, links and topics that the clusters list.
  private static void requireLinks(FinalState end, ClusterView view) {
    require(!end.primaries().isEmpty(), view, "no primary");
    for (Topology.Edge edge : end.program.links()) {
      if (edge.mirror().equals(view.name())) {
        require(
            view.links().stream().anyMatch(it -> it.link().name().equals(edge.name())),
            view,
            "no link " + edge.name());
      }
    }
    for (LinkStatus link : view.links()) {
      if (link.state() == LinkState.MIRRORING && !view.warnsOfLinks()) {
        var mirrored = link.topics().stream().map(it -> Topology.sharedName(it.topic())).toList();
        require(
            mirrored.containsAll(end.program.topicNames()), view, "only the topics " + mirrored);
      }
    }
  }

  /// The operator has revoked an ACL only at the former primary.
  private static boolean awaitsRevocation(FinalState end, LinkStatus link) {
    return end.operator.any(it -> it.is("delete-acls"))
        && !link.problems().isEmpty()
        && link.problems().stream()
            .allMatch(it -> it.contains(LinkStatus.REVOKED_ACL) || ClusterView.isAdvisory(it));
  }

  private static void require(boolean condition, ClusterView view, Object evidence) {
    if (!condition) {
      throw new InvariantBroken(ClustersConverge.class, view.name() + " still reports " + evidence);
    }
  }
}

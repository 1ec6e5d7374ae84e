package io.millrace.simulation.model;

import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.audit.InvariantBroken;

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
      // Links are judged below: an operator may have broken them.
      require(
          view.health().problems().stream()
              .noneMatch(it -> it.severity().equals("error") && !it.kind().equals("link_broken")),
          view,
          view.health().problems());
      if (regular) {
        for (LinkStatus link : view.links()) {
          require(
              link.state() == LinkState.PRIMARY || link.state() == LinkState.MIRRORING, view, link);
          // A third cluster reports the switches of the other two as errors.
          if (end.operator.switches().isEmpty() || end.program.topology().links().size() == 1) {
            require(!view.warnsOfLinks() || awaitsRevocation(end, link), view, link);
            view.reports().values().forEach(report -> require(report.complete(), view, report));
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

  /// The operator has revoked an ACL only at the former primary.
  private static boolean awaitsRevocation(FinalState end, LinkStatus link) {
    return end.operator.any(it -> it.is("delete-acls"))
        && !link.problems().isEmpty()
        && link.problems().stream().allMatch(it -> it.contains("was revoked here"));
  }

  private static void require(boolean condition, ClusterView view, Object evidence) {
    if (!condition) {
      throw new InvariantBroken(ClustersConverge.class, view.name() + " still reports " + evidence);
    }
  }
}

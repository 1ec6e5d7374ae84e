package io.millrace.simulation.model;

import io.millrace.admin.link.LinkReport;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.scenario.Topology;
import java.util.TreeSet;
import org.apache.kafka.common.utils.Utils;

/// An ACL that was deleted at the primary does not return, and patterns match no side topic.
final class AccessStaysRevoked {
  private AccessStaysRevoked() {}

  static void check(FinalState end) {
    for (Attempt revocation :
        end.operator.all("delete-acls").filter(it -> it.atPrimary && it.isAccepted()).toList()) {
      String topic = revocation.step.options().text("topic");
      boolean granted =
          end.operator
              .all("create-acls")
              .anyMatch(it ->
                  it.has("topic", topic)
                      && (it.acceptedNanos > revocation.sentNanos || !it.atPrimary));
      // A backup may be older than the revocation.
      boolean restored = end.faults.restores().findAny().isPresent();
      if (!granted && !restored && end.view(revocation.step.cluster()).acls().contains(topic)) {
        throw new InvariantBroken(AccessStaysRevoked.class, "the ACL exists after " + revocation);
      }
    }
    for (ClusterView primary : end.primaries()) {
      for (String topic :
          Utils.union(TreeSet::new, primary.listedTopics(), end.clients.matchedTopics)) {
        if (topic.endsWith(LinkReport.SIDE_TOPIC_SUFFIX)
            && !end.operator.replaced(Topology.sharedName(topic))) {
          throw new InvariantBroken(AccessStaysRevoked.class, primary.name() + " lists " + topic);
        }
      }
    }
  }
}

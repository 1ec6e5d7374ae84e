package io.millrace.simulation.model;

import io.millrace.admin.link.LinkReport;
// request.
import io.millrace.simulation.audit.InvariantBroken;

/// An ACL that was deleted at the primary does not return, and side topics are read only on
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
      if (!granted && end.view(revocation.step.cluster()).acls().contains(topic)) {
        String message = "the ACL exists after " + revocation;
        if (end.operator.switches().isEmpty()) {
          throw new InvariantBroken(AccessStaysRevoked.class, message);
        }
        end.report(KnownFailure.REVOKED_ACL_RETURNS, message);
      }
    }
    for (ClusterView primary : end.primaries()) {
      for (String topic : primary.listedTopics()) {
        if (topic.endsWith(LinkReport.SIDE_TOPIC_SUFFIX) && !end.operator.replaced(topic)) {
          end.report(KnownFailure.PATTERN_MATCHES_SIDE_TOPIC, primary.name() + " lists " + topic);
        }
      }
    }
  }
}

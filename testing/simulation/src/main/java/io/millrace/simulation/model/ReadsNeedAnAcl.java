package io.millrace.simulation.model;

import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.admin.link.LinkReport;
import io.millrace.simulation.audit.InvariantBroken;

/// A user stops receiving the records of a topic, and their copies in its side topic, when the
/// cluster lists no ACL for the topic.
final class ReadsNeedAnAcl {
  private ReadsNeedAnAcl() {}

  static void check(FinalState end) {
    end.clients.guestReadNanos.forEach((place, nanos) -> {
      String topic = place.getLast().replace(LinkReport.SIDE_TOPIC_SUFFIX, "");
      if (end.nowNanos - nanos < 2 * SECOND && !end.view(place.getFirst()).acls().contains(topic)) {
        throw new InvariantBroken(
            ReadsNeedAnAcl.class, ClusterView.PRINCIPAL + " still reads " + place);
      }
    });
  }
}

package io.millrace.linking.operation;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LedgerEntry.Cause;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.ledger.LinkEvent;
import io.millrace.linking.ledger.Transitions;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.table.Put;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The topics of a deleted link, whose entries keep its name. A new link of that name must not
/// inherit them: it would turn promoted topics back into read-only mirrors.
record DeletedLink(MetadataImage image, String name) {

  /// Makes the read-only topics writable, which needs no source. Null if there are none, or if a
  /// link has the name.
  @Nullable LinkPlan planFailover(long nowMs, List<String> accepted) {
    Map<String, LinkedTopic> readOnly = topics();
    readOnly.values().removeIf(topic -> topic.mode() == LinkedTopic.Mode.WRITABLE);
    if (readOnly.isEmpty() || !name.matches(Link.NAME_PATTERN) || Link.find(image, name) != null) {
      return null;
    }
    var mirror =
        new LedgerEntry(
            0,
            nowMs,
            Cause.UNKNOWN,
            LinkState.PAUSED,
            0,
            0,
            0,
            ClusterIdentity.of(""),
            List.of(),
            null);
    LedgerEntry entry =
        Transitions.decide(
                mirror,
                new LinkEvent.Failover(null, false),
                new Transitions.Inputs(name, false, nowMs, accepted))
            .next();
    return new LinkPlan(
        LinkSpec.of(name, "", List.of()),
        "",
        false,
        null,
        entry.state(),
        0,
        List.copyOf(readOnly.keySet()),
        List.of("Abort the open transactions in each partition.", "Accept writes in this cluster."),
        List.of(),
        Review.of(
            Risk.of(
                Risk.Kind.TWO_WRITERS,
                "link " + name,
                "The link was deleted, so transactions may be split, and the other cluster is neither fenced nor compared. If that cluster is available, create the link again instead.")),
        entry,
        null);
  }

  /// Gives the selected topics to the new link of this name, and detaches the others. Apply these
  /// updates before storing that link.
  List<LinkUpdate> retain(BiPredicate<String, LinkedTopic> selected) {
    Put linkUnchanged = Link.TABLE.unchanged(image, name);
    List<LinkUpdate> updates = new ArrayList<>();
    topics()
        .forEach((topic, entry) -> {
          LinkedTopic next = entry.inLink(selected.test(topic, entry) ? name : detachedName());
          if (!next.equals(entry)) {
            updates.add(LinkUpdate.of(linkUnchanged, LinkedTopic.TABLE.put(image, topic, next)));
          }
        });
    return updates;
  }

  boolean wasDemoted() {
    return topics().values().stream().anyMatch(LinkedTopic::isFormerPrimary);
  }

  /// Not a valid link name.
  private String detachedName() {
    return name + "/deleted";
  }

  private Map<String, LinkedTopic> topics() {
    Map<String, LinkedTopic> topics = new TreeMap<>();
    for (String topic : LinkedTopic.TABLE.keys(image)) {
      if (LinkedTopic.of(image, topic) instanceof LinkedTopic entry
          && (entry.link().equals(name) || entry.link().equals(detachedName()))) {
        topics.put(topic, entry);
      }
    }
    return topics;
  }
}

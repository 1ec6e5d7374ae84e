package io.millrace.linking.coordinator;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.state.Link;
import io.millrace.linking.sync.SyncReview;
import io.millrace.linking.sync.TopicSync;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/// The risks of `promote` and `reverse`. The plan shows them, and the running switch checks them
/// again before it accepts writes.
public record SwitchRisks(LinkHost host, Link link) {

  public CompletableFuture<Review> review(RemoteMetadata source) {
    return new TopicSync(host, link, source)
        .select()
        .thenCombine(
            new SyncReview(host, link).beforeSwitch(source),
            (selection, ofSync) -> {
              List<Risk> risks = new ArrayList<>(gaps());
              for (String topic : selection.unprotected()) {
                String name = link.prefix() + topic;
                Risk risk =
                    Risk.of(
                        Risk.Kind.SKIPS_RECORDS,
                        "topic " + name,
                        "The records of "
                            + topic
                            + " stay at the source, so clients that move here do not get them.");
                // Clients notice a missing topic, but not another topic of the same name.
                risks.add(
                    host.image().topics().getTopic(name) == null ? risk : risk.requiringConsent());
              }
              if (!link.controlsRemote()) {
                risks.add(
                    Risk.of(
                        Risk.Kind.TWO_WRITERS,
                        "link " + link.name(),
                        "This link cannot fence its source, and copies no later records or offsets. Stop the producers and consumers there, and deny WRITE after the switch."));
              }
              risks.addAll(ofSync);
              return Review.of(risks);
            });
  }

  /// Also for a failover. The records are already gone, so no consent is required.
  public List<Risk> gaps() {
    return new Gaps(host.image(), link)
        .all().stream()
            .filter(gap -> !gap.acknowledged())
            .map(gap ->
                Risk.of(Risk.Kind.LOSES_RECORDS, "topic " + gap.topic(), gap.describe() + ".")
                    .withRanges(
                        List.of(
                            new Risk.Range(
                                new TopicPartition(gap.topic(), gap.partition()),
                                gap.fromOffset(),
                                gap.toOffset()))))
            .toList();
  }
}

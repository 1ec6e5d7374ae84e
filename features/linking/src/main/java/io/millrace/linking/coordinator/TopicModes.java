package io.millrace.linking.coordinator;

import io.millrace.admin.link.LinkState;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.Ledger;
import io.millrace.linking.ledger.LedgerInvariants;
import io.millrace.linking.state.LeaderEpochSteps;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.Promotions;
import io.millrace.log.history.EpochJumps;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.TopicChange;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import io.millrace.metadata.table.Put;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Gives each topic the mode that its link's state requires.
public record TopicModes(LinkHost host, Link link) {

  public boolean areApplied() {
    return link.topics(host.image()).values().stream()
        .allMatch(topic -> topic.mode() == mode(topic));
  }

  CompletableFuture<?> apply() {
    MetadataImage image = host.image();
    link.requireCurrent(image);
    Map<String, Map<Integer, Long>> ends =
        link.state().acceptsWrites() && !areApplied()
            ? new Ledger(image, link).promotionOffsets()
            : Map.of();
    List<LinkUpdate> updates = new ArrayList<>();
    link.topics(image)
        .forEach((name, topic) -> {
          if (topic.mode() != mode(topic) || topic.switching() != isSwitching()) {
            updates.add(
                change(
                    image,
                    image.topics().getTopic(name),
                    topic,
                    ends.getOrDefault(name, Map.of())));
          }
        });
    return host.update(link, updates);
  }

  private boolean isSwitching() {
    return link.state().isSwitching() || link.state() == LinkState.FAILING_OVER;
  }

  private Mode mode(LinkedTopic topic) {
    return switch (link.state()) {
      case MIRRORING, PAUSED, PROMOTING, REVERSING, CANCELLING -> Mode.MIRROR;
      case FAILED_OVER, PRIMARY, STOPPED -> Mode.WRITABLE;
      case FENCED, DEMOTED, FAILING_OVER -> topic.isMirror() ? Mode.MIRROR : Mode.FENCED;
    };
  }

  private LinkUpdate change(
      MetadataImage image, TopicImage topic, LinkedTopic before, Map<Integer, Long> ends) {
    Mode mode = mode(before);
    LedgerInvariants.checkMode(new Ledger(image, link).last(), mode);
    boolean newEpoch = before.isMirror() != (mode == Mode.MIRROR);
    // The random part separates two mirrors of one source that both fail over.
    int step =
        mode == Mode.MIRROR
            ? EpochJumps.MIRROR_MARGIN
            : EpochJumps.FAILOVER + host.random(EpochJumps.FAILOVER);
    int epoch =
        newEpoch
            ? Math.addExact(LeaderEpochSteps.of(topic).getMax(), step)
            : before.sinceLeaderEpoch();
    var after = new LinkedTopic(link.name(), topic.id(), mode, epoch, isSwitching());
    Put put = LinkedTopic.TABLE.put(image, topic.name(), after);
    if (!newEpoch) {
      return LinkUpdate.of(put);
    }
    LinkUpdate role =
        LinkUpdate.of(
            new TopicChange(topic.id().toString(), topic.partitions().size(), epoch, true, null),
            put);
    return after.isMirror()
        ? role
        : LinkUpdate.merge(List.of(role, Promotions.store(image, after, ends)));
  }
}

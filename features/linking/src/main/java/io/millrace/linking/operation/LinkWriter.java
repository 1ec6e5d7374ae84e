package io.millrace.linking.operation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LedgerEntry.Cause;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.atomicity.CutStore;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.lease.Lease;
import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.ledger.Ledger;
import io.millrace.linking.ledger.RemoteCommit;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.linking.sync.CopiedTables;
import io.millrace.metadata.broker.ProducerIds;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Stores the result of a plan or a notice. The coordinator continues from there.
public record LinkWriter(LinkHost host) {
  // Producer ids stay below 2^53, which JSON readers can represent. Restores use the first eras.
  private static final int FIRST_ERA = 16;
  private static final int ERAS = 8_000;

  public CompletableFuture<?> apply(LinkPlan plan) {
    if (!plan.changesLink()) {
      return completedFuture(null);
    }
    MetadataImage image = host.image();
    Link current = Link.find(image, plan.link().name());
    Preflight.require(
        current == null
            ? plan.from() == null
            : current.state() == plan.from() && current.epoch() == plan.epoch(),
        "The link was changed concurrently. Try again.");
    if (!(plan.entry() instanceof LedgerEntry entry)) {
      return delete(image, Objects.requireNonNull(current));
    }
    if (current == null) {
      var link =
          new Link(
              plan.link(),
              plan.remoteClusterId(),
              plan.remoteSupportsLinks(),
              entry.state(),
              entry.epoch(),
              entry.timeMs());
      return Requests.forAll(adoptions(image, plan, entry), host::update)
          .thenCompose(_ -> store(link, entry));
    }
    if (entry.cause() == Cause.CREATE) {
      return store(current.withSpec(plan.link()), entry);
    }
    List<LinkUpdate> acknowledged = new ArrayList<>();
    if (entry.cause() == Cause.RESUME && entry.accepts(Risk.Kind.LOSES_RECORDS)) {
      acknowledged.addAll(new Gaps(image, current).acknowledge());
    }
    if (entry.cause() == Cause.RESUME && entry.accepts(Risk.Kind.UNKNOWN)) {
      acknowledged.addAll(
          RemoteCommit.of(image, current).withRestored(false).store(image, current));
    }
    return store(current.withRemoteSupport(plan.remoteSupportsLinks()), entry)
        .thenCompose(_ -> Requests.forAll(acknowledged, host::update));
  }

  private static List<LinkUpdate> adoptions(MetadataImage image, LinkPlan plan, LedgerEntry entry) {
    String link = plan.link().name();
    Set<String> planned = Set.copyOf(plan.topics());
    List<LinkUpdate> updates =
        new ArrayList<>(new DeletedLink(image, link).retain((topic, _) -> planned.contains(topic)));
    for (String name : plan.topics()) {
      // A source that fails over before its first switch has no linked topics yet.
      if (entry.cause() == Cause.FAILOVER
          && LinkedTopic.of(image, name) == null
          && image.topics().getTopic(name) instanceof TopicImage topic) {
        updates.add(
            LinkUpdate.of(
                LinkedTopic.TABLE.put(
                    image, name, new LinkedTopic(link, topic.id(), Mode.WRITABLE, 0, false))));
      }
    }
    return updates;
  }

  /// A cluster's first link also moves its producer ids to a random era.
  CompletableFuture<?> store(Link link, LedgerEntry entry) {
    return (entry.sequence() == 1 ? removeLedger(link) : completedFuture(null))
        .thenCompose(_ -> {
          boolean hasOwnEra =
              host.image().producerIds().nextProducerId() >= FIRST_ERA * ProducerIds.ERA;
          return host.update(
              new LinkUpdate(
                  host.ledger(link).append(entry).puts(),
                  List.of(),
                  List.of(),
                  List.of(),
                  hasOwnEra ? 0 : (FIRST_ERA + host.random(ERAS)) * ProducerIds.ERA));
        });
  }

  private CompletableFuture<?> delete(MetadataImage image, Link link) {
    String name = link.name();
    LinkUpdate removal =
        LinkUpdate.merge(
            List.of(
                LinkUpdate.of(
                    Link.TABLE.put(image, name, null), Link.DEMOTIONS.put(image, name, null)),
                CutStore.delete(image, name),
                Lease.of(image, link) instanceof Lease held
                    ? held.remove(image)
                    : LinkUpdate.of()));
    List<LinkUpdate> released =
        link.state().acceptsWrites() ? CopiedTables.release(image, name) : List.of();
    return Requests.forAll(released, host::update)
        .thenCompose(_ -> host.update(removal))
        .thenCompose(_ -> removeLedger(link));
  }

  private CompletableFuture<?> removeLedger(Link link) {
    return Requests.forAll(Ledger.remove(host.image(), link.name()), host::update);
  }
}

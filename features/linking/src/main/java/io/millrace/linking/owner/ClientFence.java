package io.millrace.linking.owner;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkState;
import io.millrace.coordination.group.CopyFence;
import io.millrace.coordination.group.GroupActivity;
import io.millrace.coordination.group.GroupCoordinatorHost;
import io.millrace.coordination.transaction.TransactionCoordinator;
import io.millrace.coordination.transaction.TransactionView;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.metadata.link.LinkedTopic.Mode;
import io.millrace.runtime.Application;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.image.MetadataImage;

/// Ends the work that clients began before their topics changed their primary.
///
/// The cluster that gives up a topic aborts the transactions that have its records or offsets. The
/// one that takes it removes the group members that still hold positions from before. In between,
/// partitions and group coordinators refuse new transactions.
public final class ClientFence {
  public record Producers(List<Long> ids) {}

  /// Aborts the open transactions of these producers. Returns true.
  public static final Operation<Producers, Boolean> ABORT =
      Operation.internal("links/broker/abort", Producers.class, new TypeReference<>() {});

  /// Returns true.
  public static final Operation<LinkName, Boolean> REMOVE_MEMBERS =
      Operation.internal("links/broker/remove-members", LinkName.class, new TypeReference<>() {});

  private final LinkHost host;

  /// The links that had given up their topics at the last tick.
  private Set<String> yielded = Set.of();

  public ClientFence(LinkHost host) {
    this.host = host;
    host.broker().groups().fenceCopies(ClientFence::fenceOf);
  }

  /// A link that cannot fence its source leaves it to the operator to stop the clients. A migration
  /// must not fail a restarted application once for each of its partitions.
  private static CopyFence fenceOf(MetadataImage image, String topic) {
    if (LinkedTopic.of(image, topic) instanceof LinkedTopic linked
        && (!linked.isMirror() || linked.isFormerPrimary())
        && Link.find(image, linked.link()) instanceof Link link
        && link.controlsRemote()) {
      return link.isMesh() || Link.DEMOTIONS.contains(image, link.name())
          ? CopyFence.REFETCH
          : CopyFence.FETCH;
    }
    return CopyFence.NONE;
  }

  /// A transaction has one tick to end. It would delay the switch until its timeout.
  public void onTick(List<Link> links) {
    Set<String> overdue = yielded;
    yielded = names(links, LinkState::hasYielded);
    if (!overdue.isEmpty()) {
      Predicate<TopicPartition> isFenced =
          id ->
              LinkedTopic.of(host.image(), id.topic()) instanceof LinkedTopic topic
                  && topic.mode() == Mode.FENCED
                  && overdue.contains(topic.link());
      abort(host, it -> it.partitions().stream().anyMatch(isFenced));
      abortPendingOffsets(overdue);
    }
  }

  /// A demotion does not wait for pending offsets, and may end before the next tick.
  public void onUpdate(List<Link> links) {
    Set<String> demoted = names(links, LinkState.DEMOTED::equals);
    if (!demoted.isEmpty()) {
      abortPendingOffsets(demoted);
    }
  }

  private static Set<String> names(List<Link> links, Predicate<LinkState> state) {
    return links.stream()
        .filter(link -> state.test(link.state()))
        .map(Link::name)
        .collect(Collectors.toSet());
  }

  /// Only a group's coordinator knows the topics of a transaction's offsets.
  private void abortPendingOffsets(Set<String> links) {
    MetadataImage image = host.image();
    host.broker()
        .groups()
        .pendingProducers((group, topic) ->
            LinkedTopic.of(image, topic) instanceof LinkedTopic linked
                && links.contains(linked.link())
                && Link.hasMoved(image, group, topic))
        .thenAcceptAsync(
            ids -> {
              if (!ids.isEmpty()) {
                host.brokers().collect(ABORT, new Producers(ids));
              }
            },
            host.loop());
  }

  public static CompletableFuture<Boolean> abort(LinkHost host, Producers producers) {
    Set<Long> ids = Set.copyOf(producers.ids);
    return abort(host, it -> ids.contains(it.producerId())).thenApply(_ -> true);
  }

  /// Fences each producer as a new instance would.
  private static CompletableFuture<?> abort(LinkHost host, Predicate<TransactionView> selected) {
    TransactionCoordinator transactions = host.broker().transactions();
    return transactions
        .list(it -> it.state() == TransactionState.ONGOING && selected.test(it))
        .thenAccept(open ->
            open.forEach(it ->
                transactions.begin(
                    Application.UNKNOWN,
                    it.transactionalId(),
                    it.timeoutMs(),
                    RecordBatch.NO_PRODUCER_ID,
                    RecordBatch.NO_PRODUCER_EPOCH)));
  }

  /// For this broker's groups, once the link has stored their last offsets. A worker that has
  /// followed the previous switch no longer subscribes to the topics, and stays.
  public static CompletableFuture<Boolean> removeMembers(LinkHost host, LinkName request) {
    Link link = Link.require(host.image(), request.name());
    Set<String> topics = link.topics(host.image()).keySet();
    GroupCoordinatorHost groups = host.broker().groups();
    return GroupSurvey.read(host, request)
        .thenCompose(survey -> {
          Set<String> stale =
              survey.groups().stream()
                  .filter(group -> !Collections.disjoint(group.subscribedTopics(), topics))
                  .map(GroupActivity::id)
                  .filter(id ->
                      new GroupOwners(host, link).get(id).isCopied()
                          && !new TwoWayLink(host, link).isView(id))
                  .collect(Collectors.toSet());
          return Requests.forAll(
              stale.stream().map(groups.service()::partitionFor).distinct().sorted().toList(),
              shard ->
                  groups
                      .removeMembers(shard, group -> stale.contains(group.id()))
                      .whenCompleteAsync((_, _) -> {}, host.loop()));
        })
        .thenApply(_ -> true);
  }
}

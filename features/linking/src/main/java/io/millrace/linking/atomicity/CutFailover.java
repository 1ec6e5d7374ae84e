package io.millrace.linking.atomicity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.atomicity.MirrorLeaders.Truncated;
import io.millrace.linking.cut.CutSnapshot;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.state.BrokerOperations.GroupOffset;
import io.millrace.linking.state.Link;
import io.millrace.metadata.link.LinkedTopic;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the closed cut while a link is FAILING_OVER: makes it final, truncates the mirrors, and
/// sets the offsets of transactional groups. Each step can be repeated by any coordinator.
public final class CutFailover {
  private static final Logger LOG = LoggerFactory.getLogger(CutFailover.class);

  /// After so long without progress, the failover may give up atomicity.
  private static final long TIMEOUT_NANOS = 60_000_000_000L;

  private static final String CONSENT =
      ". To continue although transactions may be split, repeat the failover with --accept "
          + Risk.Kind.WEAKENS_GUARANTEE;

  private final LinkHost host;
  private final Link link;
  private final CutTracker tracker;
  private final Function<List<GroupOffset>, CompletableFuture<Boolean>> commit;
  private final Set<TopicPartition> truncated = new HashSet<>();
  private @Nullable Long progressNanos;

  /// @param commit stores group offsets, and returns whether all were stored
  public CutFailover(
      LinkHost host,
      Link link,
      CutTracker tracker,
      Function<List<GroupOffset>, CompletableFuture<Boolean>> commit) {
    this.host = host;
    this.link = link;
    this.tracker = tracker;
    this.commit = commit;
  }

  /// @return the condition to wait for; empty when the mirrors may accept writes
  public CompletableFuture<Optional<String>> advance() {
    // A former primary that never became a mirror still has the cut of its own promotion.
    if (link.topics(host.image()).values().stream().noneMatch(LinkedTopic::isMirror)) {
      return completedFuture(Optional.empty());
    }
    if (!CutStore.isFinal(host.image(), link.name())) {
      return store(tracker.latest()).thenCompose(_ -> advance());
    }
    CutSnapshot cut = CutStore.load(host.image(), link.name());
    progressNanos = Objects.requireNonNullElse(progressNanos, host.nanos());
    boolean overdue = host.nanos() - progressNanos > TIMEOUT_NANOS;
    if (overdue && maySplitTransactions(cut)) {
      LOG.error(
          "Link {} fails over without its closed cut, because partitions are unavailable. Transactions may be split.",
          link.name());
      return withdrawGuarantee(cut).thenApply(_ -> Optional.empty());
    }
    return host.brokers()
        .collect(MirrorLeaders.TRUNCATE, new LinkName(link.name()))
        .thenCompose(report -> {
          List<Truncated> results =
              report.brokers().values().stream().flatMap(List::stream).toList();
          if (cut.guarantee().established() && results.stream().anyMatch(Truncated::lostRecords)) {
            if (!maySplitTransactions(cut)) {
              return completedFuture(
                  Optional.of(
                      "consent: this cluster has lost records below the closed cut" + CONSENT));
            }
            LOG.error(
                "Link {} has lost records below its closed cut. Transactions may be split.",
                link.name());
            return withdrawGuarantee(cut).thenCompose(_ -> advance());
          }
          if (truncated.addAll(results.stream().map(Truncated::partition).toList())) {
            progressNanos = host.nanos();
          }
          Optional<String> missing =
              cut.partitions().keySet().stream()
                  .filter(id -> !Topic.isInternal(id.topic()) && !truncated.contains(id))
                  .findFirst()
                  .map(id ->
                      "the replicas of "
                          + id
                          + " to end at the closed cut"
                          + (overdue ? CONSENT : ""));
          return missing.isPresent()
              ? completedFuture(missing)
              : commit
                  .apply(groupOffsets(cut))
                  .thenApply(done ->
                      done
                          ? Optional.empty()
                          : Optional.of(
                              "the group offsets of the closed cut" + (overdue ? CONSENT : "")));
        });
  }

  /// No consent is needed if the plan promised nothing, or the source has never had a transaction.
  private boolean maySplitTransactions(CutSnapshot cut) {
    return !cut.guarantee().established()
        || cut.partitions().entrySet().stream()
            .noneMatch(it ->
                it.getKey().topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME)
                    && it.getValue().offset() > 0)
        || host.ledger(link).last().accepts(Risk.Kind.WEAKENS_GUARANTEE);
  }

  private static List<GroupOffset> groupOffsets(CutSnapshot cut) {
    return cut.groupOffsets().stream()
        .filter(offset -> cut.partitions().containsKey(offset.key().partition()))
        .map(offset ->
            new GroupOffset(
                offset.group(),
                offset.key().partition(),
                offset.offset(),
                offset.leaderEpoch(),
                offset.metadata(),
                -1))
        .toList();
  }

  private CompletableFuture<?> withdrawGuarantee(CutSnapshot cut) {
    return store(
        new CutSnapshot(cut.partitions(), cut.groupOffsets(), CutSnapshot.EMPTY.guarantee()));
  }

  private CompletableFuture<?> store(CutSnapshot cut) {
    return host.update(
        link,
        List.of(CutStore.replace(host.image(), link.name(), cut, CutStore.newVersion(host), true)));
  }
}

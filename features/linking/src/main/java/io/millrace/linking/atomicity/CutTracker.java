package io.millrace.linking.atomicity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.linking.cut.ClosedCut;
import io.millrace.linking.cut.CutAudit;
import io.millrace.linking.cut.CutSnapshot;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.remote.RemoteCluster;
import io.millrace.linking.state.Link;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the closed cut of one link up to date, on its coordinator. A new coordinator continues
/// from the stored cut.
public final class CutTracker {
  private static final Logger LOG = LoggerFactory.getLogger(CutTracker.class);
  private static final int TICK_MS = 20;
  private static final int PARTITIONS_PER_MS = 20;
  private static final int IDLE_TICKS_PER_SCAN = 10;
  private static final int URGENT_REFRESH_MS = 100;
  private static final int FORBIDDEN_REFRESH_MS = 60_000;
  private static final int MAX_PENDING = 250_000;

  /// A partition that is further behind would hold back the cut for all others.
  private static final int JOIN_RPO_MS = 5_000;

  private final LinkHost host;
  private Link link;
  private CutCheckpoints checkpoints;
  private CutInput input;
  private @Nullable SourceLogs source;
  private List<TopicPartition> joining = List.of();

  /// Separate connections, because a waiting fetch delays the requests behind it.
  private @Nullable RemoteCluster fetchClient;

  private boolean authorized;
  private boolean forbidden;
  private boolean closed;
  private long ticks;

  public CutTracker(LinkHost host, Link link) {
    this.host = host;
    this.link = link;
    this.checkpoints = new CutCheckpoints(host, link.name());
    this.input = new CutInput(host, checkpoints.durable());
    host.after(0, this::tick);
    host.after(0, this::refresh);
  }

  public static boolean runsIn(LinkState state) {
    return state.fetches() || state == LinkState.PAUSED || state == LinkState.FAILING_OVER;
  }

  public void follow(Link current) {
    link = current;
  }

  public void close() {
    closed = true;
    if (fetchClient != null) {
      fetchClient.close();
    }
  }

  /// How long mirrored commits may have been waiting for the cut, including the time until a scan
  /// finds them.
  public long delayMs() {
    boolean hasTransactions =
        input.cut.position(new TopicPartition(Topic.TRANSACTION_STATE_TOPIC_NAME, 0)) >= 0;
    long blockedMs = input.cut.blockedMs(host.nanos() / 1_000_000);
    return hasTransactions || blockedMs > 0 ? blockedMs + (IDLE_TICKS_PER_SCAN + 1L) * tickMs() : 0;
  }

  private int tickMs() {
    return TICK_MS + checkpoints.durable().partitions().size() / PARTITIONS_PER_MS;
  }

  CutSnapshot latest() {
    return checkpoints.areCurrent()
        ? input.cut.snapshot()
        : CutStore.load(host.image(), link.name());
  }

  /// Null if the link may not read the internal topics.
  @Nullable CutSnapshot durable() {
    return forbidden ? null : checkpoints.durable();
  }

  private void tick() {
    if (closed) {
      return;
    }
    host.after(tickMs(), this::tick);
    if (link.state() == LinkState.FAILING_OVER) {
      return;
    }
    if (!checkpoints.areCurrent()) {
      checkpoints = new CutCheckpoints(host, link.name());
      startFrom(checkpoints.durable());
    } else if (input.failure instanceof String reason) {
      restart(reason);
    } else if (input.cut.pending() > MAX_PENDING) {
      restart("too many transactions are waiting for lagging partitions");
    }
    input.cut.advance();
    if (link.state().fetches() && source != null && fetchClient != null) {
      input.fetch(fetchClient, source);
    }
    if ((link.state().fetches() && input.cut.isBlocked())
        || ticks++ % IDLE_TICKS_PER_SCAN == 0
        || !joining.isEmpty()) {
      input.scan(joining);
      joining = List.of();
    }
    checkpoints.maybeStore(link, input);
  }

  private void restart(String reason) {
    if (!input.cut.partitions().isEmpty()) {
      LOG.warn("Link {} discards its closed cut: {}", link.name(), reason);
    }
    startFrom(CutSnapshot.EMPTY);
  }

  private void startFrom(CutSnapshot snapshot) {
    input = new CutInput(host, snapshot);
    joining = List.of();
    authorized = false;
  }

  private void refresh() {
    if (closed) {
      return;
    }
    CompletableFuture<?> round =
        link.state().fetches() ? refresh(input.cut) : completedFuture(null);
    round.whenComplete((_, failure) -> {
      CutSnapshot.Guarantee guarantee = checkpoints.durable().guarantee();
      boolean urgent =
          failure == null && (!guarantee.established() || !guarantee.uncoveredIds().isEmpty());
      host.after(
          forbidden
              ? FORBIDDEN_REFRESH_MS
              : urgent ? URGENT_REFRESH_MS : host.settings().syncIntervalMs(),
          this::refresh);
    });
  }

  /// The audit begins before the metadata is requested, so it cannot miss a new internal topic, nor
  /// exempt the transactions of a topic that has become a mirror at the source.
  private CompletableFuture<?> refresh(ClosedCut cut) {
    CutAudit audit = cut.auditAwaitingEndOffsets();
    return host.metadata(link)
        .thenCombine(
            host.sourceInfo(link),
            (metadata, info) -> SourceLogs.of(host, link, metadata).withoutMirrors(info))
        .thenCompose(logs ->
            authorize()
                .thenCompose(_ -> {
                  if (forbidden || cut.topics().stream().anyMatch(topic -> isGone(topic, logs))) {
                    restart(
                        forbidden
                            ? "it may not read the source's internal topics"
                            : "a topic was deleted, or has become a mirror at the source");
                  }
                  source = logs;
                  if (closed || cut != input.cut) {
                    return completedFuture(null);
                  }
                  fetchClient =
                      Objects.requireNonNullElseGet(fetchClient, () -> logs.remote().duplicate());
                  return trackInternalTopics(cut, logs)
                      .thenCompose(_ -> findJoining(cut, logs))
                      .thenCompose(_ ->
                          audit == null
                              ? completedFuture(null)
                              : logs.endOffsets(audit.partitions(), IsolationLevel.READ_UNCOMMITTED)
                                  .thenAccept(audit::onEndOffsets));
                }));
  }

  private CompletableFuture<Void> authorize() {
    return authorized
        ? completedFuture(null)
        : SourceLogs.mayReadInternalTopics(host.remote(link))
            .thenAccept(allowed -> {
              authorized = allowed;
              forbidden = !allowed;
            });
  }

  private boolean isGone(String topic, SourceLogs logs) {
    Uuid id = logs.topicIds().get(topic);
    return !Topic.isInternal(topic)
        && (id == null || (source != null && !id.equals(source.topicIds().get(topic))));
  }

  /// A topic that appears later is read from its beginning.
  private static CompletableFuture<Void> trackInternalTopics(ClosedCut cut, SourceLogs logs) {
    List<TopicPartition> added =
        CutStore.INTERNAL_TOPICS.stream()
            .flatMap(topic -> logs.partitions(topic).stream())
            .filter(partition -> cut.position(partition) < 0)
            .toList();
    if (cut.partitions().isEmpty()) {
      return logs.endOffsets(added, IsolationLevel.READ_COMMITTED)
          .thenAccept(ends -> ends.forEach(cut::track));
    }
    added.forEach(partition -> cut.track(partition, 0));
    return completedFuture(null);
  }

  private CompletableFuture<Void> findJoining(ClosedCut cut, SourceLogs logs) {
    List<TopicPartition> missing =
        link.partitions(host.image()).stream()
            .map(TopicIdPartition::topicPartition)
            .filter(partition -> cut.position(partition) < 0 && logs.leader(partition) != null)
            .toList();
    return missing.isEmpty()
        ? completedFuture(null)
        : host.brokers()
            .partitions(link)
            .thenAccept(status -> {
              if (cut == input.cut) {
                joining =
                    missing.stream()
                        .filter(partition ->
                            status.get(partition) instanceof LinkedPartitionStatus log
                                && log.verified()
                                && log.rpoMs() instanceof Long rpoMs
                                && rpoMs < JOIN_RPO_MS)
                        .toList();
              }
            });
  }
}

package io.millrace.linking.peer;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkProblem;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus.LinkedPartitionStatus;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.Gaps;
import io.millrace.linking.ledger.Ledger;
import io.millrace.linking.ledger.LinkEvent;
import io.millrace.linking.ledger.RemoteCommit;
import io.millrace.linking.ledger.SourceFacts;
import io.millrace.linking.owner.MeshWorkers;
import io.millrace.linking.peer.MirrorRegistry.SourceView;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.state.BrokerOperations.LinkProgress;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations.PeerInfo;
import io.millrace.linking.sync.TopicSelection;
import io.millrace.linking.sync.TopicSync;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// Compares a link with the other clusters in every state, and records the facts in its ledger. It
/// runs on the coordinator, and changes no topic.
public final class LinkObserver {
  private static final int INTERVAL_MS = 2_000;

  private final LinkHost host;
  private final Link link;
  private final Supplier<LinkProgress> progress;
  private final RestoreDetector restores;
  private SourceView source = SourceView.NONE;
  private List<String> thirdPrimaries = List.of();
  private List<LinkProblem> workerProblems = List.of();
  private long unmirroredOffsets;
  private int unknownSwitchOffsets;
  private long respondedNanos;
  private boolean stopped;

  public LinkObserver(
      LinkHost host, Link link, @Nullable LinkObserver previous, Supplier<LinkProgress> progress) {
    this.progress = progress;
    this.host = host;
    this.link = link;
    respondedNanos = previous == null ? Long.MIN_VALUE : previous.respondedNanos;
    if (previous != null && !previous.link.state().acceptsWrites()) {
      source = new SourceView(List.of(), List.of(), false, previous.source.rpoMs());
    }
    restores = previous == null ? new RestoreDetector(host) : previous.restores;
    repeat(0, this::observeSource);
    repeat(0, () -> restores.observe(link));
    if (link.isMesh()) {
      repeat(0, this::observeWorkers);
    }
    if (!link.state().acceptsWrites()) {
      repeat(INTERVAL_MS, this::sampleRpo);
    }
    if (link.state().acceptsWrites()) {
      repeat(
          0,
          () ->
              new OtherPrimaries(host, link)
                  .thirdClusters()
                  .thenAccept(found -> thirdPrimaries = found));
    }
  }

  public void stop() {
    stopped = true;
  }

  public boolean sourceResponds() {
    return respondedNanos > host.nanos() - 2 * INTERVAL_MS * 1_000_000L;
  }

  /// -1 if unknown.
  public long sourceRpoMs() {
    return link.state().acceptsWrites() ? 0 : source.rpoMs();
  }

  public List<LinkProblem> problems() {
    List<LinkProblem> problems = new ArrayList<>();
    RemoteCommit.of(host.image(), link)
        .problems(link)
        .forEach(it -> problems.add(LinkProblem.other(it)));
    if (link.state().acceptsWrites() && link.prefix().isEmpty()) {
      Stream.concat(thirdPrimaries.stream(), source.otherPrimaries().stream())
          .distinct()
          .forEach(cluster ->
              problems.add(
                  LinkProblem.twoPrimaries(
                      "Cluster "
                          + cluster
                          + " is also a primary of these topics. "
                          + (link.isMesh()
                              ? "In the region whose records must stay, repeat the failover with --accept loses-records."
                              : "Choose one history: in the other cluster, export the new records, and delete the link and its topics."))));
    }
    problems.addAll(workerProblems);
    if (unmirroredOffsets > 0) {
      problems.add(
          LinkProblem.other(
              "The source cannot be fenced, and has "
                  + unmirroredOffsets
                  + " offset(s) that were not mirrored. Stop its producers, copy the records that the report lists, and delete the link."));
    }
    if (unknownSwitchOffsets > 0) {
      problems.add(
          LinkProblem.other(
              "The source cannot be fenced, and the switch offset of "
                  + unknownSwitchOffsets
                  + " partition(s) is unknown. Check the source for writes since the switch, and delete the link."));
    }
    return problems;
  }

  /// The last facts remain after a failure. The link's own steps report an unreachable source.
  private void repeat(int delayMs, Supplier<CompletableFuture<?>> step) {
    host.after(
        delayMs,
        () -> {
          if (!stopped) {
            completedFuture(link)
                .thenCompose(_ -> step.get())
                .whenComplete((_, _) -> repeat(INTERVAL_MS, step));
          }
        });
  }

  private CompletableFuture<?> observeWorkers() {
    return MeshWorkers.collect(host, link, false)
        .thenAccept(workers ->
            workerProblems = workers.problems(link.state(), host.nowMs() - link.stateSinceMs()));
  }

  /// Independent of the source, so that the history continues during an outage.
  private CompletableFuture<?> sampleRpo() {
    return host.brokers()
        .partitions(link)
        .thenAccept(logs ->
            host.rpoHistory()
                .add(
                    link.name(),
                    "",
                    host.nowMs(),
                    MirrorLag.of(link.partitions(host.image()), logs).totalRpoMs(progress.get())));
  }

  private CompletableFuture<?> observeSource() {
    var gaps = new Gaps(host.image(), link);
    return host.brokers()
        .partitions(link)
        .thenCompose(logs ->
            CompletableFuture.allOf(
                host.update(link, gaps.finishRecopies(logs)),
                host.update(link, gaps.updateStarted(logs)),
                host.metadata(link)
                    .whenComplete((_, failure) ->
                        respondedNanos = failure == null ? host.nanos() : Long.MIN_VALUE)
                    .thenCompose(remote ->
                        CompletableFuture.allOf(
                            identify(remote),
                            countUnmirrored(remote, logs),
                            heartbeat(remote, logs).thenCompose(_ -> storeFacts(remote))))));
  }

  /// A link of an earlier release has no incarnation. A common topic id proves the remote's.
  private CompletableFuture<?> identify(RemoteMetadata remote) {
    Ledger ledger = host.ledger(link);
    link.requireCurrent(ledger.image());
    LedgerEntry next =
        host.decide(link, ledger.last(), new LinkEvent.Identified(remote.identity()), List.of())
            .next();
    return next.equals(ledger.last()) || host.sharesNoTopic(link, remote)
        ? completedFuture(null)
        : host.update(ledger.append(next));
  }

  private CompletableFuture<?> heartbeat(
      RemoteMetadata remote, Map<TopicPartition, LinkedPartitionStatus> logs) {
    if (!remote.identity().keepsLedger()) {
      return completedFuture(null);
    }
    var lag = MirrorLag.of(link.partitions(host.image()), logs);
    // New topics are included, so that their facts are known as soon as their mirrors exist.
    Stream<String> added =
        link.state().fetches()
            ? TopicSelection.of(link, host.image(), remote, PeerInfo.NO_LINKS)
                .added()
                .values()
                .stream()
                .filter(_ -> link.prefix().isEmpty())
                .map(topic -> topic.topicId().toString())
            : Stream.empty();
    List<String> ids = Stream.concat(link.topicIds(host.image()).stream(), added).toList();
    return host.callRemote(
            link,
            MirrorRegistry.HEARTBEAT,
            new MirrorRegistry.Heartbeat(
                link, host.identity(), ids, lag.lag(), lag.totalRpoMs(progress.get())))
        .thenAccept(view -> source = view);
  }

  private CompletableFuture<?> storeFacts(RemoteMetadata remote) {
    if (!link.state().fetches() && link.state() != LinkState.PAUSED) {
      return completedFuture(null);
    }
    return new TopicSync(host, link, remote)
        .select()
        .thenCompose(selection -> {
          Stream<String> waiting =
              link.state() == LinkState.PAUSED
                  ? selection.added().values().stream().map(topic -> topic.name())
                  : Stream.empty();
          List<String> missing =
              Stream.concat(selection.unprotected().stream(), waiting)
                  .limit(SourceFacts.MAX_NAMES)
                  .toList();
          return host.update(
              link,
              new SourceFacts(
                      missing, source.otherMirrors(), source.rpoMs() != 0, source.hasOtherLease())
                  .store(host.image(), link));
        });
  }

  private CompletableFuture<?> countUnmirrored(
      RemoteMetadata remote, Map<TopicPartition, LinkedPartitionStatus> logs) {
    if (link.state() != LinkState.STOPPED
        || link.remoteSupportsLinks()
        || !link.prefix().isEmpty()) {
      return completedFuture(null);
    }
    List<TopicIdPartition> shared =
        link.partitions(host.image()).stream()
            .filter(id -> remote.partition(id.topicId(), id.partition()) != null)
            .toList();
    return host.remote(link)
        .listOffsets(
            remote, shared, ListOffsetsRequest.LATEST_TIMESTAMP, IsolationLevel.READ_UNCOMMITTED)
        .thenAccept(ends -> {
          unmirroredOffsets = 0;
          unknownSwitchOffsets = 0;
          ends.forEach((id, end) -> {
            if (logs.get(id.topicPartition()) instanceof LinkedPartitionStatus log) {
              if (log.switchOffset() instanceof Long from) {
                unmirroredOffsets += Math.max(0, end - from);
              } else if (log.writable()) {
                unknownSwitchOffsets++;
              }
            }
          });
        });
  }
}

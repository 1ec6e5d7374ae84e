package io.millrace.linking.coordinator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.LinkProblem;
import io.millrace.admin.link.LinkState;
import io.millrace.linking.atomicity.CutTracker;
import io.millrace.linking.atomicity.OffsetGate;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.lease.LeaseCoordinator;
import io.millrace.linking.peer.LinkObserver;
import io.millrace.linking.remote.RemoteMetadata;
import io.millrace.linking.remote.Requests;
import io.millrace.linking.state.BrokerOperations.LinkProgress;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PeerOperations.PeerInfo;
import io.millrace.linking.sync.AclSync;
import io.millrace.linking.sync.CaughtUpTimes;
import io.millrace.linking.sync.ChainedCopies;
import io.millrace.linking.sync.GroupSettingsSync;
import io.millrace.linking.sync.GroupSync;
import io.millrace.linking.sync.Orphans;
import io.millrace.linking.sync.QuotaSync;
import io.millrace.linking.sync.SourceChecks;
import io.millrace.linking.sync.SourceGroups;
import io.millrace.linking.sync.SourceRole;
import io.millrace.linking.sync.TopicSelection;
import io.millrace.linking.sync.TopicSync;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.network.request.ErrorResponses;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Repeats the work of one link in one state. A new state gets a new driver, so a failover never
/// waits for a request to an unreachable source.
final class LinkDriver {
  private static final Logger LOG = LoggerFactory.getLogger(LinkDriver.class);
  private static final int TRANSITION_INTERVAL_MS = 100;

  /// Settings, ACLs and quotas are copied once in so many sync intervals.
  private static final int SETTINGS_INTERVALS = 5;

  /// A planned switch waits while one of these fails. An outdated retention would delete records.
  private static final List<String> REQUIRED_STEPS =
      List.of("topics", "topic list", "partitions", "settings", "group settings", "acls", "quotas");

  private final LinkHost host;
  private final Link link;
  private final GroupSync groups;
  private final SourceChecks checks;
  private final Switchover switchover;
  private final LinkObserver observer;
  private final @Nullable OffsetGate gate;

  /// Passed on to the next driver while the topics are mirrors.
  private @Nullable CutTracker cut;

  /// The error of each step whose last attempt has failed.
  private final Map<String, String> errors = new TreeMap<>();

  /// The same for steps that have failed twice in a row. Elections cause single failures.
  private final Map<String, LinkProblem> problems = new TreeMap<>();

  private TopicSelection selection =
      new TopicSelection(Map.of(), Map.of(), Map.of(), Map.of(), Set.of());
  private long settingsDueNanos = Long.MIN_VALUE;
  private boolean stopped;

  LinkDriver(LinkHost host, Link link, @Nullable LinkDriver previous) {
    this.host = host;
    this.link = link;
    this.checks = new SourceChecks(host, link);
    this.groups =
        previous != null && !previous.link.state().acceptsWrites()
            ? previous.groups
            : new GroupSync(host);
    if (CutTracker.runsIn(link.state())) {
      cut =
          previous != null && previous.takeCut(link) instanceof CutTracker running
              ? running
              : new CutTracker(host, link);
    }
    this.gate = cut == null ? null : new OffsetGate(host, cut);
    this.switchover = new Switchover(host, link, groups, cut);
    this.observer =
        new LinkObserver(host, link, previous == null ? null : previous.observer, this::progress);
    if (previous != null && link.state() == LinkState.PAUSED) {
      // A pause resolves nothing.
      problems.putAll(previous.problems);
      selection = previous.selection;
    }
    LOG.info("Link {} is {} in epoch {}", link.name(), link.state(), link.epoch());
    host.after(0, this::run);
    if (link.state().isSwitching()
        && host.ledger(link).last().timeoutMs() instanceof Long limitMs) {
      // The switch may have begun at another broker, whose clock differs.
      long elapsedMs = Math.clamp(host.nowMs() - link.stateSinceMs(), 0, limitMs);
      host.after(limitMs - elapsedMs, this::timeOut);
    }
    if (link.isMesh() && link.state().acceptsWrites()) {
      host.after(0, () -> updateFollowers(new MeshFollowers(host, link, switchover)));
    }
    if (link.state() == LinkState.MIRRORING && !link.remoteSupportsLinks()) {
      host.after(0, this::checkRemoteSupport);
    }
  }

  Link link() {
    return link;
  }

  GroupSync groups() {
    return groups;
  }

  void stop() {
    stopped = true;
    observer.stop();
    if (cut != null) {
      cut.close();
    }
  }

  private @Nullable CutTracker takeCut(Link next) {
    if (!(cut instanceof CutTracker running) || !next.spec().equals(link.spec())) {
      return null;
    }
    cut = null;
    running.follow(next);
    return running;
  }

  LinkProgress progress() {
    List<LinkProblem> all = new ArrayList<>(problems.values());
    all.addAll(observer.problems());
    List<String> others = new ArrayList<>();
    if (!selection.unprotected().isEmpty()) {
      others.add(
          selection.unprotected().size()
              + " skipped topic(s) would be missing after a failover. Remove the cause, or exclude them from the link.");
    }
    if ((link.state().fetches() || link.state() == LinkState.PAUSED)
        && !groups.denied().isEmpty()) {
      others.add(
          groups.denied().size()
              + " skipped group(s) would have no offsets after a failover. Grant DESCRIBE on them, or exclude them from the link.");
    }
    if (link.state().fetches() || link.state() == LinkState.PAUSED) {
      others.addAll(checks.problems());
      all.addAll(groups.problems());
      others.addAll(new AclSync(host, link).describeRevoked());
    }
    List<LinkProblem> distinct =
        Stream.concat(all.stream(), others.stream().map(LinkProblem::other)).distinct().toList();
    return new LinkProgress(
        switchover.waitingFor(),
        LinkProblem.texts(distinct),
        distinct,
        Stream.concat(selection.describeSkipped().stream(), groups.describeSkipped().stream())
            .toList(),
        selection.failures(),
        cut == null ? 0 : cut.delayMs(),
        observer.sourceRpoMs(),
        observer.sourceResponds());
  }

  private void run() {
    if (!stopped) {
      attempt("state", () -> new TopicModes(host, link).apply().thenCompose(_ -> advance()))
          .thenRun(() -> {
            boolean urgent =
                problems.isEmpty()
                    && (switchover.waitingFor() != null
                        || (!errors.isEmpty() && link.state() != LinkState.MIRRORING));
            host.after(
                urgent ? TRANSITION_INTERVAL_MS : host.settings().syncIntervalMs(), this::run);
          });
    }
  }

  /// Independent of [#run], which may be waiting for the source.
  private void timeOut() {
    if (!stopped) {
      attempt("timeout", switchover::timeOut)
          .thenRun(() -> host.after(host.settings().syncIntervalMs(), this::timeOut));
    }
  }

  /// Independent of [#run], which may be waiting for the former primary.
  private void updateFollowers(MeshFollowers followers) {
    if (!stopped) {
      attempt(
              "followers",
              () ->
                  new TopicModes(host, link).areApplied()
                      ? followers.update()
                      : completedFuture(null))
          .thenRun(
              () -> host.after(host.settings().syncIntervalMs(), () -> updateFollowers(followers)));
    }
  }

  private CompletableFuture<?> advance() {
    return switch (link.state()) {
      case MIRRORING -> source().thenCompose(this::sync);
      case PROMOTING, REVERSING ->
          source().thenCompose(source -> sync(source).thenCompose(_ -> maybeSwitch(source)));
      case CANCELLING -> switchover.cancel();
      case FAILING_OVER -> switchover.failOver();
      case FAILED_OVER ->
          knowsIncarnation()
              ? switchover.demoteRemote()
              : source().thenCompose(_ -> switchover.demoteRemote());
      case DEMOTED -> switchover.becomeMirror();
      case PRIMARY -> new OutdatedPrimary(host, link).report();
      case PAUSED -> source().thenCompose(this::inspect);
      case STOPPED, FENCED -> completedFuture(null);
    };
  }

  private CompletableFuture<RemoteMetadata> source() {
    return host.metadata(link)
        .thenApply(source -> {
          boolean identified = source.identity().incarnation() != null && knowsIncarnation();
          if (!identified && host.sharesNoTopic(link, source)) {
            selection = TopicSelection.of(link, host.image(), source, PeerInfo.NO_LINKS);
            throw new InvalidRequestException(
                "The source has none of the link's topics, and may have lost its data. The link changes nothing. To keep the topics, fail over and delete the link. Otherwise delete them here.");
          }
          return source;
        });
  }

  private boolean knowsIncarnation() {
    return host.ledger(link).last().remote().incarnation() != null;
  }

  /// The checks of [#sync] that change nothing.
  private CompletableFuture<?> inspect(RemoteMetadata source) {
    return new TopicSync(host, link, source)
        .select()
        .thenAccept(selected -> selection = selected)
        .thenCompose(_ ->
            CompletableFuture.allOf(
                attempt("source role", this::checkSourceRole),
                attempt("lost records", new LostRecords(host, link)::report)));
  }

  private CompletableFuture<?> maybeSwitch(RemoteMetadata source) {
    return blockingStep() instanceof String step
        ? switchover.waitFor("a copy of the source's " + step)
        : switchover.switchOver(source);
  }

  private @Nullable String blockingStep() {
    return REQUIRED_STEPS.stream().filter(errors::containsKey).findFirst().orElse(null);
  }

  private CompletableFuture<Void> sync(RemoteMetadata source) {
    var topics = new TopicSync(host, link, source);
    return topics
        .select()
        .thenCompose(selected -> {
          selection = selected;
          return attempt("topics", () -> addTopics(topics, selected))
              .thenCompose(_ ->
                  CompletableFuture.allOf(
                      attempt("share groups", () -> groups.syncShareGroups(link, source, false)),
                      attempt("group permissions", () -> groups.checkPermissions(link, source)),
                      attempt("topic list", () -> new Orphans(host, link).update(selected)),
                      attempt("partitions", () -> topics.addPartitions(selected)),
                      attempt(
                          "groups", () -> groups.sync(link, source, Objects.requireNonNull(gate))),
                      attempt("lease", new LeaseCoordinator(host, link)::enrollTopics),
                      maybeCopySettings(topics)));
        });
  }

  /// The lease comes first, or a failover could open a topic that its source still writes.
  private CompletableFuture<?> addTopics(TopicSync topics, TopicSelection selected) {
    return new LeaseCoordinator(host, link)
        .enroll(
            selected.added().values().stream().map(topic -> topic.topicId().toString()).toList())
        .thenCompose(_ -> topics.addTopics(selected));
  }

  private CompletableFuture<Void> maybeCopySettings(TopicSync topics) {
    boolean delaysSwitch = link.state().isSwitching() && blockingStep() != null;
    if (host.nanos() < settingsDueNanos && !delaysSwitch && selection.added().isEmpty()) {
      return completedFuture(null);
    }
    settingsDueNanos =
        host.nanos() + SETTINGS_INTERVALS * 1_000_000L * host.settings().syncIntervalMs();
    return CompletableFuture.allOf(
        attempt("settings", () -> topics.copySettings(selection)),
        attempt(
            "group settings",
            new GroupSettingsSync(new SourceGroups(host, link, topics.source()))::run),
        attempt("source checks", () -> checks.run(topics.source())),
        attempt("source role", this::checkSourceRole),
        attempt("lost records", new LostRecords(host, link)::report),
        attempt("caught-up times", new CaughtUpTimes(host, link)::store),
        Boolean.TRUE.equals(link.spec().acls())
            ? attempt("acls", new AclSync(host, link)::run)
            : completedFuture(null),
        Boolean.TRUE.equals(link.spec().quotas())
            ? attempt("quotas", new QuotaSync(host, link)::run)
            : completedFuture(null));
  }

  /// During a switch, this link itself makes the source read-only.
  private CompletableFuture<?> checkSourceRole() {
    return !link.state().isSwitching()
        ? host.sourceInfo(link)
            .thenCompose(info ->
                host.update(link, ChainedCopies.follow(host.image(), link, info))
                    .thenRun(() -> new SourceRole(link, info, selection.mirrored()).verify()))
        : completedFuture(null);
  }

  /// The source may have been upgraded, or a promotion without fencing may have been cancelled.
  private void checkRemoteSupport() {
    host.metadata(link)
        .thenCompose(_ -> host.handshake(link))
        .thenCompose(_ ->
            host.update(LinkUpdate.of(link.replace(host.image(), link.withRemoteSupport(true)))));
  }

  /// Never fails.
  private CompletableFuture<Void> attempt(String step, Supplier<CompletableFuture<?>> work) {
    return completedFuture(step)
        .thenCompose(_ -> work.get())
        .handle((_, failure) -> failure)
        .thenAccept(failure -> {
          if (failure == null) {
            errors.remove(step);
            problems.remove(step);
          } else if (!stopped) {
            String reason = Requests.reason(failure);
            if (errors.put(step, reason) != null
                && problems.put(step, LinkProblem.parse(reason)) == null) {
              LOG.warn(
                  "Link {}: {}",
                  link.name(),
                  reason,
                  ErrorResponses.unwrap(failure) instanceof ApiException ? null : failure);
            }
          }
        });
  }
}

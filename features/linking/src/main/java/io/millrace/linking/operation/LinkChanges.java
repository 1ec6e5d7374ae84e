package io.millrace.linking.operation;

import static io.millrace.linking.operation.Preflight.require;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.coordinator.OutdatedPrimary;
import io.millrace.linking.coordinator.SwitchRisks;
import io.millrace.linking.coordinator.TopicModes;
import io.millrace.linking.host.BrokerCalls;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.ledger.LinkEvent;
import io.millrace.linking.ledger.RemoteCommit;
import io.millrace.linking.owner.HeldOffsets;
import io.millrace.linking.owner.MeshWorkers;
import io.millrace.linking.state.BrokerOperations;
import io.millrace.linking.state.Link;
import io.millrace.linking.sync.SourceRole;
import io.millrace.linking.sync.TopicSync;
import io.millrace.metadata.config.Capability;
import io.millrace.network.request.ErrorResponses;
import io.millrace.spi.management.OperationContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/// Gathers the facts for a command, and turns the result of [Transitions] into its plan.
///
/// @param accepted the risks that the caller accepts
public record LinkChanges(LinkHost host, OperationContext context, List<String> accepted) {
  private static final int PROBE_TIMEOUT_MS = 3_000;

  public CompletableFuture<LinkPlan> create(LinkSpec spec) {
    var access = new LinkAccess(context, spec);
    access.requireCopy();
    if (Link.find(host.image(), spec.name()) instanceof Link existing) {
      LinkSpec edited =
          existing.spec().withMesh(spec.regions(), spec.groupsInclude(), spec.groupsExclude());
      if (existing.isMesh()
          && spec.regions().size() > 1
          && spec.equals(edited.withRemote(spec.remote()))) {
        return completedFuture(redefine(existing, edited));
      }
      require(
          existing.spec().equals(spec),
          "The link '"
              + spec.name()
              + "' exists with another definition. Delete it first; a new link adopts its topics.");
      return completedFuture(new Draft(host, existing).plan());
    }
    requireSupport(host);
    return new Preflight(host, spec).plan(access);
  }

  /// A mesh changes its workers and regions in place, because its primary cannot create the link
  /// again.
  private LinkPlan redefine(Link link, LinkSpec spec) {
    var draft = new Draft(host, link.withSpec(spec));
    if (!spec.equals(link.spec())) {
      draft.decide(new LinkEvent.Redefine(), accepted);
      draft.add(Review.of(MeshWorkers.removals(link.spec(), spec)));
      draft.step(
          "Set the regions to "
              + spec.regions()
              + " and the workers to "
              + spec.groupsInclude()
              + ".");
    }
    return draft.plan();
  }

  static void requireSupport(LinkHost host) {
    host.broker().quorum().refusal(Capability.LINKS).ifPresent(reason -> require(false, reason));
  }

  public CompletableFuture<LinkPlan> pause(Link link) {
    Draft draft = decide(link, new LinkEvent.Pause());
    if (draft.changesState()) {
      draft.step("Stop copying records, topics and offsets.");
      draft.risk(
          Risk.Kind.WEAKENS_GUARANTEE,
          "Records that the source deletes during the pause are never copied.");
    }
    return completedFuture(draft.plan());
  }

  /// Cancelling a switch does not wait for the source.
  public CompletableFuture<LinkPlan> resume(Link link) {
    CompletableFuture<Optional<ClusterIdentity>> remote =
        link.state().isSwitching()
            ? completedFuture(Optional.empty())
            : host.within(PROBE_TIMEOUT_MS, () -> host.identifyRemote(link));
    return remote.thenApply(found -> {
      List<Risk> losses = new ArrayList<>(new SwitchRisks(host, link).gaps());
      if (RemoteCommit.of(host.image(), link).restored()) {
        losses.add(
            Risk.of(
                Risk.Kind.UNKNOWN,
                "link " + link.name(),
                "The remote cluster was restored, so the records that only it had are unknown."));
      }
      Draft draft =
          decide(
              link,
              new LinkEvent.Resume(
                  found.filter(it -> !it.isSameCluster(host.identity())).orElse(null),
                  losses.stream().map(Risk::kind).toList()));
      draft.add(Review.of(losses));
      if (found.isEmpty() && !link.state().isSwitching()) {
        draft.risk(
            Risk.Kind.UNKNOWN,
            "The remote cluster has not confirmed its identity, so the link may stay interrupted. See its status.");
      }
      if (link.state().isSwitching()) {
        draft.step("Cancel the switch. The source remains the primary.");
      } else if (draft.changesState()) {
        draft.step("Continue at the end of each mirror.");
        if (accepted.contains(Risk.Kind.UNKNOWN.toString())) {
          draft.step(
              "Where the status reports an unreadable last batch, continue without comparing it.");
        }
        if (accepted.contains(Risk.Kind.LOSES_RECORDS.toString())) {
          draft.step("Where the status reports unreadable diverged offsets, give them up.");
        }
        new SwitchWarnings(host, link)
            .compactedTopics()
            .forEach(it -> draft.risk(Risk.Kind.WEAKENS_GUARANTEE, it));
      }
      if (losses.stream().anyMatch(loss -> accepted.contains(loss.kind().toString()))) {
        draft.step("Acknowledge the accepted losses. Gaps stay in the status and the report.");
      }
      return draft.plan();
    });
  }

  public CompletableFuture<LinkPlan> delete(Link link) {
    LinkState state = link.state();
    require(
        !state.isSwitching()
            && state != LinkState.FAILING_OVER
            && new TopicModes(host, link).areApplied(),
        "The link '"
            + link.name()
            + "' is changing its primary. Wait for that, or cancel it with resume.");
    var draft = new Draft(host, link);
    if (!state.acceptsWrites()) {
      draft.risk(
          Risk.Kind.WEAKENS_GUARANTEE,
          "The topics stay read-only, without retention. To write to them, promote or fail over before deleting the link.");
    }
    if (state == LinkState.FAILED_OVER) {
      draft.risk(
          Risk.Kind.TWO_WRITERS,
          "The former primary will not be demoted: it accepts writes when it returns, and its last records are not reported.");
    } else if (state == LinkState.CANCELLING) {
      draft.risk(
          Risk.Kind.WEAKENS_GUARANTEE,
          "The source may stay read-only. A failover there makes it writable.");
    }
    if (state.acceptsWrites()
        || new HeldOffsets(host, link).all().noneMatch(it -> it.offset() > 0)) {
      draft.step("Delete the link and its ledger, and keep its topics and group offsets.");
    } else {
      draft.step("Delete the link and its ledger, and keep its topics.");
      draft.add(
          Review.of(
              Risk.of(
                      Risk.Kind.LOSES_OFFSETS,
                      "link " + link.name(),
                      "The group offsets that the ledger holds for a switch are lost. To keep them, promote or fail over before deleting the link.")
                  .requiringConsent()));
    }
    return recopies(link)
        .thenApply(risks -> {
          draft.add(Review.of(risks));
          return draft.deletion();
        });
  }

  /// Only the ledger knows of them, so a failover after the deletion could not warn.
  private CompletableFuture<List<Risk>> recopies(Link link) {
    if (link.state().acceptsWrites()
        || FailoverRisks.ofRecopies(host.image(), link, Map.of()).isEmpty()) {
      return completedFuture(List.of());
    }
    return host.within(
            PROBE_TIMEOUT_MS,
            () -> host.brokers().collect(BrokerOperations.STATUS, new LinkName(link.name())))
        .thenApply(report ->
            FailoverRisks.ofRecopies(
                host.image(), link, report.map(BrokerCalls::partitions).orElse(Map.of())));
  }

  public CompletableFuture<LinkPlan> promote(Link link, @Nullable Long timeoutMs) {
    require(!link.isMesh(), "A link of a mesh cannot be promoted. Use reverse.");
    return planSwitch(link, new LinkEvent.Promote(timeoutMs))
        .exceptionallyCompose(failure ->
            ErrorResponses.unwrap(failure) instanceof ClusterAuthorizationException
                ? planSwitch(link.withRemoteSupport(false), new LinkEvent.Promote(timeoutMs))
                : failedFuture(failure));
  }

  public CompletableFuture<LinkPlan> reverse(Link link, @Nullable Long timeoutMs) {
    new LinkAccess(context, link.spec()).requireCopy();
    require(link.prefix().isEmpty(), "A link with a prefix cannot be reversed.");
    require(
        link.remoteSupportsLinks(),
        "The source cannot become a mirror: it runs Apache Kafka or a release before 0.3. Use promote.");
    CompletableFuture<Boolean> outdated =
        link.state() == LinkState.PRIMARY
            ? new OutdatedPrimary(host, link).exists()
            : completedFuture(false);
    return outdated
        .thenCompose(it -> planSwitch(link, new LinkEvent.Reverse(it, timeoutMs)))
        .exceptionallyCompose(failure ->
            failedFuture(
                ErrorResponses.unwrap(failure) instanceof ClusterAuthorizationException
                    ? new InvalidRequestException(
                        "The link lacks permissions at the source: ALTER on the cluster.")
                    : failure));
  }

  private CompletableFuture<LinkPlan> planSwitch(Link link, LinkEvent event) {
    Draft draft = decide(link, event);
    if (!draft.changesState()) {
      return completedFuture(draft.plan());
    }
    if (link.state().acceptsWrites()) {
      draft.step("Make the former primary the mirror.");
      return completedFuture(draft.plan());
    }
    requireSupport(host);
    var access = new LinkAccess(context, link.spec());
    return host.metadata(link)
        .thenCompose(source ->
            new SwitchRisks(host, link)
                .review(source)
                .thenAccept(draft::add)
                .thenCompose(_ -> new TopicSync(host, link, source).select())
                .exceptionallyCompose(access::failure))
        .thenCombine(
            host.sourceInfo(link),
            (selection, info) -> {
              List<String> mirrors = new SourceRole(link, info, selection.mirrored()).mirrors();
              require(
                  mirrors.isEmpty(),
                  "The source is not the primary of "
                      + Preflight.abbreviate(mirrors)
                      + ". Create the link again without those topics, or to their primary.");
              return selection;
            })
        .thenCompose(selection -> {
          require(
              selection.conflicts().isEmpty(),
              "The source no longer has these topics: "
                  + Preflight.abbreviate(selection.conflicts())
                  + ". Delete their mirrors, or use failover.");
          draft.step(
              link.controlsRemote()
                  ? "Make the source read-only, and abort transactions that stay open there."
                  : "Wait for 5 s without writes or open transactions at the source.",
              "Copy the remaining records and group offsets.",
              "Accept writes in this cluster.",
              event instanceof LinkEvent.Reverse
                  ? "Make the source the mirror."
                  : "Stop mirroring.");
          if (draft.next().timeoutMs() instanceof Long timeoutMs) {
            draft.step(
                "If this cluster accepts no writes after " + timeoutMs + " ms, cancel the switch.");
          }
          CompletableFuture<?> checked =
              link.controlsRemote()
                  ? host.notifyRemote(link, draft.next(), true)
                  : completedFuture(null);
          return checked
              .thenCompose(_ -> new SwitchWarnings(host, link).collect(selection, access))
              .thenAccept(draft::warn)
              .thenApply(_ -> draft.plan());
        });
  }

  public CompletableFuture<LinkPlan> failover(String name) {
    return new FailoverPlanner(host, context, accepted).plan(name);
  }

  private Draft decide(Link link, LinkEvent event) {
    return new Draft(host, link).decide(event, accepted);
  }
}

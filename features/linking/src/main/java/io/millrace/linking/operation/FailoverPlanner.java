package io.millrace.linking.operation;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.link.LedgerEntry;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkPlan.Assessment;
import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.linking.coordinator.SwitchRisks;
import io.millrace.linking.host.BrokerCalls;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.lease.Lease;
import io.millrace.linking.ledger.LinkEvent;
import io.millrace.linking.ledger.Transitions;
import io.millrace.linking.peer.MeshPeers;
import io.millrace.linking.peer.MirrorRegistry;
import io.millrace.linking.peer.OtherPrimaries;
import io.millrace.linking.state.BrokerOperations;
import io.millrace.linking.state.BrokerOperations.BrokerStatus;
import io.millrace.linking.state.Claim;
import io.millrace.linking.state.Link;
import io.millrace.linking.sync.CaughtUpTimes;
import io.millrace.linking.sync.SyncReview;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.spi.management.OperationContext;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.image.MetadataImage;

/// Plans a failover. Every request has a short deadline, and a missing response only makes a fact
/// unknown. A mirror does not contact its source at all.
record FailoverPlanner(LinkHost host, OperationContext context, List<String> accepted) {
  private static final int TIMEOUT_MS = 1_000;
  private static final int SYNC_TIMEOUT_MS = 4_000;
  private static final String DEMOTION =
      "When the remote cluster is reachable, make it the mirror and move its remaining records to side topics.";

  CompletableFuture<LinkPlan> plan(String name) {
    MetadataImage image = host.image();
    if (new DeletedLink(image, name).planFailover(host.nowMs(), accepted)
        instanceof LinkPlan plan) {
      return completedFuture(plan);
    }
    List<MirrorRegistry.Registration> mirrors = MirrorRegistry.registered(image, name);
    if (Link.find(image, name) == null && mirrors.size() == 1) {
      return atOrigin(image, mirrors.getFirst());
    }
    Link link = Link.require(image, name);
    var draft = new Draft(host, link);
    return decide(link, draft)
        .thenCompose(risks ->
            link.state().claimsPrimary()
                ? completedFuture(confirmation(draft))
                : takeOver(link, draft, risks));
  }

  /// A source has no link before its first switch. It needs one only to contest a failover.
  private CompletableFuture<LinkPlan> atOrigin(
      MetadataImage image, MirrorRegistry.Registration mirror) {
    LedgerEntry origin = Transitions.origin(mirror.mirror());
    var link =
        new Link(
            mirror.spec(), mirror.mirror().clusterId(), true, origin.state(), origin.epoch(), 0);
    List<String> topics =
        image.topics().topicsByName().keySet().stream()
            .filter(link::selectsTopic)
            .filter(name ->
                !(LinkedTopic.of(image, name) instanceof LinkedTopic topic)
                    || topic.link().equals(link.name()))
            .sorted()
            .toList();
    var draft = new Draft(host, link, origin, topics);
    return decide(link, draft)
        .thenApply(_ -> {
          if (!draft.recordsDecision()) {
            throw Link.notFound(link.name());
          }
          LinkChanges.requireSupport(host);
          return confirmation(draft);
        });
  }

  private CompletableFuture<FailoverRisks> decide(Link link, Draft draft) {
    boolean asksPeer =
        link.controlsRemote() && (link.state().claimsPrimary() || link.state().hasYielded());
    CompletableFuture<Optional<Claim>> peer =
        asksPeer
            ? new OtherPrimaries(host, link).peer(draft.next())
            : completedFuture(Optional.empty());
    return host.within(
            TIMEOUT_MS,
            () -> host.brokers().collect(BrokerOperations.STATUS, new LinkName(link.name())))
        .thenCombine(
            peer,
            (reported, claim) -> {
              ClusterReport<BrokerStatus> report =
                  reported.orElse(new ClusterReport<>(new TreeMap<>(), new TreeMap<>()));
              boolean lacksLease =
                  Lease.of(host.image(), link) != null
                      && report.brokers().values().stream().allMatch(BrokerStatus::lacksLease);
              draft.decide(new LinkEvent.Failover(claim.orElse(null), lacksLease), accepted);
              return new FailoverRisks(
                  host.image(),
                  link,
                  BrokerCalls.partitions(report),
                  StatusReader.progress(report),
                  claim.isPresent());
            });
  }

  private static LinkPlan confirmation(Draft draft) {
    if (draft.recordsDecision()) {
      draft.step("Record that this cluster stays the primary.");
    }
    return draft.plan();
  }

  private CompletableFuture<LinkPlan> takeOver(Link link, Draft draft, FailoverRisks risks) {
    Assessment assessment =
        risks.assess(
            context,
            link.state().fetches() ? new CaughtUpTimes(host, link).overdueTopics() : List.of());
    draft.assess(assessment);
    draft.step(
        "Stop mirroring, and end the transactions that are open in the mirror. Atomicity: "
            + assessment.atomicity()
            + ".",
        "Accept writes in this cluster.",
        link.controlsRemote() ? DEMOTION : "Leave the source unchanged.");
    if (assessment.leaseMs() instanceof Integer leaseMs) {
      draft.warn(
          List.of(
              "This needs the witness, and waits for the lease of " + leaseMs + " ms to expire."));
    }
    if (link.state().fetches()) {
      draft.warn(new SwitchWarnings(host, link).compactedTopics());
    }
    draft.warn(risks.progress().skipped());
    if (!Long.valueOf(0).equals(assessment.lag())) {
      draft.warn(
          List.of(
              "Clients may have read records that are missing here. Restart consumers that do not validate leader epochs, and delete the state.dir of Streams applications."));
    }
    draft.warn(
        risks.progress().problems().stream()
            .map(new LinkAccess(context, link.spec())::message)
            .toList());
    return new OtherPrimaries(host, link)
        .thirdClusters()
        .thenCombine(
            new MeshPeers(host, link).thirdClusters(),
            (primaries, regions) -> {
              if (!regions.complete()) {
                draft.add(
                    Review.of(
                        Risk.of(
                                Risk.Kind.TWO_WRITERS,
                                "link " + link.name(),
                                "Another region has not responded, and may have failed over too.")
                            .requiringConsent()));
              }
              return primaries;
            })
        .thenCombine(
            host.within(SYNC_TIMEOUT_MS, new SyncReview(host, link)::beforeFailover),
            (primaries, ofSync) -> {
              draft.add(risks.review(assessment, primaries));
              draft.add(Review.of(new SwitchRisks(host, link).gaps()));
              ofSync
                  .map(Review::of)
                  .ifPresentOrElse(
                      draft::add,
                      () ->
                          draft.risk(
                              Risk.Kind.UNKNOWN,
                              "Groups and users are unchecked, because a broker has not responded."));
              return draft.plan();
            });
  }
}

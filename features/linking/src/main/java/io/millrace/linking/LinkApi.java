package io.millrace.linking;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.api.Operation;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.ClusterIdentity;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkPlan;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.RpoSample;
import io.millrace.admin.plan.Consent;
import io.millrace.linking.atomicity.MirrorLeaders;
import io.millrace.linking.coordinator.LinkCoordinator;
import io.millrace.linking.host.LinkHost;
import io.millrace.linking.host.RpoHistory;
import io.millrace.linking.lease.LeaseGrantor;
import io.millrace.linking.lease.LeaseRemoval;
import io.millrace.linking.operation.HandshakeHandler;
import io.millrace.linking.operation.LinkAccess;
import io.millrace.linking.operation.LinkChanges;
import io.millrace.linking.operation.LinkWriter;
import io.millrace.linking.operation.PeerHandler;
import io.millrace.linking.operation.ReportReader;
import io.millrace.linking.operation.StatusReader;
import io.millrace.linking.operation.WayBackCheck;
import io.millrace.linking.owner.ClientFence;
import io.millrace.linking.owner.GroupOwners;
import io.millrace.linking.owner.GroupSurvey;
import io.millrace.linking.owner.MeshWorkers;
import io.millrace.linking.owner.TwoWayLink;
import io.millrace.linking.peer.MirrorRegistry;
import io.millrace.linking.peer.RestoreDetector;
import io.millrace.linking.state.BrokerOperations;
import io.millrace.linking.state.BrokerOperations.BrokerStatus;
import io.millrace.linking.state.Link;
import io.millrace.linking.state.PartitionChanges;
import io.millrace.linking.state.PeerOperations;
import io.millrace.linking.sync.ConnectedClients;
import io.millrace.linking.sync.DeadLetterAuthors;
import io.millrace.linking.sync.OffsetImporter;
import io.millrace.linking.sync.OffsetRewinder;
import io.millrace.linking.sync.SyncOperations;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.network.request.ErrorResponses;
import io.millrace.spi.management.ChangeHandler;
import io.millrace.spi.management.OperationContext;
import io.millrace.spi.management.OperationHandler;
import io.millrace.spi.management.OperationRegistry;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourceType;

/// Registers the operations of links. Their handlers run on the loop `links`.
record LinkApi(LinkHost host, OperationRegistry registry) {

  void register(
      Function<String, BrokerStatus> brokerStatus,
      Function<PartitionChanges.Since, PartitionChanges.Delta> partitionChanges,
      MirrorLeaders leaders,
      LinkCoordinator coordinator) {
    change(
        LinkOperations.CREATE,
        LinkSpec::name,
        (changes, request) -> changes.create(request.accepting(List.of())));
    change(LinkOperations.PAUSE, LinkChanges::pause);
    change(LinkOperations.RESUME, LinkChanges::resume);
    change(LinkOperations.DELETE, LinkChanges::delete);
    change(
        LinkOperations.PROMOTE,
        LinkName::name,
        (changes, request) -> changes.promote(link(request), request.timeoutMs()));
    change(
        LinkOperations.REVERSE,
        LinkName::name,
        (changes, request) -> changes.reverse(link(request), request.timeoutMs()));
    change(
        LinkOperations.FAILOVER,
        LinkName::name,
        (changes, request) -> changes.failover(request.name()));
    read(LinkOperations.STATUS, new StatusReader(host)::read);
    var mirrors = new MirrorRegistry(host);
    read(LinkOperations.MIRRORS, (_, query) -> mirrors.mirrors(query));
    read(MirrorRegistry.HEARTBEAT, mirrors::onHeartbeat);
    read(MirrorRegistry.RECEIVED, (_, query) -> completedFuture(mirrors.received(query)));
    readPartitions(
        BrokerOperations.CHANGES, known -> completedFuture(partitionChanges.apply(known)));
    read(LinkOperations.REPORT, new ReportReader(host)::read);

    read(
        PeerOperations.HANDSHAKE,
        (context, request) -> completedFuture(new HandshakeHandler(host).handle(context, request)));
    read(
        PeerOperations.NOTIFY,
        (context, notice) ->
            host.update(LinkUpdate.of())
                .thenCompose(_ -> new PeerHandler(host).onNotice(context, notice)));
    read(RestoreDetector.COMPARE, (_, commit) -> RestoreDetector.handle(host, commit));
    read(PeerOperations.REPORT, new ReportReader(host)::local);

    registry.change(LinkOperations.DROP_LEASE, new LeaseRemoval(host));
    read(LeaseGrantor.ACQUIRE, (_, request) -> new LeaseGrantor(host).acquire(request));
    read(LeaseGrantor.ENROLL, (_, request) -> new LeaseGrantor(host).enroll(request));

    readPartitions(MirrorLeaders.SCAN, leaders::scan);
    read(MirrorLeaders.TRUNCATE, (_, request) -> leaders.truncate(request));
    readPartitions(
        BrokerOperations.STATUS, request -> completedFuture(brokerStatus.apply(request.name())));
    read(BrokerOperations.IMPORT_OFFSETS, (_, request) -> new OffsetImporter(host).handle(request));
    read(
        BrokerOperations.REWIND_OFFSETS,
        (_, request) -> new OffsetRewinder(host, request).run().thenApply(_ -> true));
    read(
        BrokerOperations.OFFSETS_REWOUND,
        (_, request) -> {
          coordinator.onRewind(request.limits());
          return completedFuture(true);
        });
    read(
        BrokerOperations.PROBE,
        (_, request) -> {
          // A new connection, because an open one stays authenticated after its password has
          // changed.
          return host.probe(host.remote(request.remote()), null)
              .thenApply(ClusterIdentity::clusterId);
        });
    read(RpoHistory.OF_BROKER, (_, _) -> completedFuture(host.rpoHistory().read(host.nowMs())));
    read(
        RpoSample.HISTORY,
        (_, request) ->
            host.brokers()
                .collect(RpoHistory.OF_BROKER, request)
                .thenApply(report ->
                    report.brokers().values().stream()
                        .flatMap(List::stream)
                        .sorted(Comparator.comparingLong(RpoSample::fromMs))
                        .toList()));
    registerSync(coordinator);
  }

  private void registerSync(LinkCoordinator coordinator) {
    read(
        ConnectedClients.OF_BROKER,
        (_, _) -> host.onWorker(() -> ConnectedClients.of(host.broker())));
    read(
        ConnectedClients.OF_CLUSTER,
        (_, request) -> host.brokers().collect(ConnectedClients.OF_BROKER, request));
    read(
        DeadLetterAuthors.READ,
        (context, request) ->
            completedFuture(DeadLetterAuthors.read(host.image(), context, request)));
    read(
        TwoWayLink.VIEWS,
        (context, _) ->
            completedFuture(
                TwoWayLink.localViews(host).stream()
                    .filter(group -> context.sees(ResourceType.GROUP, group))
                    .toList()));
    read(GroupSurvey.READ, (_, request) -> GroupSurvey.read(host, request));
    read(MeshWorkers.READ, (_, query) -> MeshWorkers.read(host, query));
    read(ClientFence.ABORT, (_, producers) -> ClientFence.abort(host, producers));
    read(ClientFence.REMOVE_MEMBERS, (_, request) -> ClientFence.removeMembers(host, request));
    read(
        GroupOwners.ADOPT,
        (_, request) -> new OffsetImporter(host).adopt(request).thenApply(_ -> true));
    read(
        GroupOwners.LOCAL_GROUPS,
        (context, request) -> completedFuture(SyncOperations.localGroups(host, context, request)));
    read(
        SyncOperations.BASELINE,
        (context, request) -> completedFuture(SyncOperations.baseline(host, context, request)));
    read(
        SyncOperations.WAY_BACK,
        (_, request) -> new WayBackCheck(host, request).run().thenApply(_ -> true));
    read(
        SyncOperations.SHARE_STARTS,
        (_, request) ->
            SyncOperations.shareStarts(host, coordinator.copiedShareStarts(request.name())));
  }

  <Q, R> void read(Operation<Q, R> operation, OperationHandler<Q, R> handler) {
    registry.read(
        operation,
        (context, request) ->
            completedFuture(request)
                .thenComposeAsync(_ -> handler.handle(context, request), host.loop()));
  }

  /// For frequent internal reads with one row per partition.
  private <Q, R> void readPartitions(
      Operation<Q, R> operation, Function<Q, CompletableFuture<R>> handler) {
    read(operation, (_, request) -> handler.apply(request));
    host.brokers().registerDirect(operation, handler);
  }

  private void change(
      Operation<LinkName, LinkPlan> operation,
      BiFunction<LinkChanges, Link, CompletableFuture<LinkPlan>> planner) {
    change(operation, LinkName::name, (changes, request) -> planner.apply(changes, link(request)));
  }

  private Link link(LinkName request) {
    return Link.require(host.image(), request.name());
  }

  private <Q> void change(
      Operation<Q, LinkPlan> operation,
      Function<Q, String> name,
      BiFunction<LinkChanges, Q, CompletableFuture<LinkPlan>> planner) {
    registry.change(
        operation,
        new ChangeHandler<>() {
          @Override
          public CompletionStage<LinkPlan> plan(OperationContext context, Q request) {
            return completedFuture(request)
                .thenComposeAsync(
                    _ ->
                        planner.apply(
                            new LinkChanges(
                                host,
                                context,
                                request instanceof Consent consent ? consent.accept() : List.of()),
                            request),
                    host.loop())
                .exceptionallyCompose(failure ->
                    CompletableFuture.failedFuture(
                        ErrorResponses.unwrap(failure) instanceof InvalidRequestException refusal
                            ? new InvalidRequestException(
                                context.redact(String.valueOf(refusal.getMessage())))
                            : failure));
          }

          @Override
          public LinkPlan visible(OperationContext context, LinkPlan plan) {
            return new LinkAccess(context, plan.link()).visible(plan);
          }

          @Override
          public CompletionStage<?> apply(OperationContext context, String id, LinkPlan plan) {
            return completedFuture(plan)
                .thenComposeAsync(_ -> new LinkWriter(host).apply(plan), host.loop());
          }

          @Override
          public ChangeHandler.AuditEntry auditEntry(Q request) {
            return new ChangeHandler.AuditEntry(
                ResourceType.CLUSTER,
                Resource.CLUSTER_NAME,
                operation.name() + " " + RequestParser.quote(name.apply(request)));
          }
        });
  }
}

package io.millrace.server;

import io.millrace.admin.report.UnreadableShard;
import io.millrace.config.ConfigView;
import io.millrace.coordination.group.GroupCoordinatorHost;
import io.millrace.coordination.log.PartitionLogs;
import io.millrace.coordination.log.SkippedBatches;
import io.millrace.coordination.share.GroupStatePersister;
import io.millrace.coordination.share.LatestOffsets;
import io.millrace.coordination.share.ShareCoordinatorHost;
import io.millrace.coordination.share.ShareStateClient;
import io.millrace.coordination.transaction.CoordinatorVerifier;
import io.millrace.coordination.transaction.MarkerWriter;
import io.millrace.coordination.transaction.TransactionCoordinator;
import io.millrace.peer.BrokerClient;
import io.millrace.peer.BrokerConnections;
import io.millrace.peer.Peers;
import io.millrace.replication.Partitions;
import io.millrace.replication.region.RegionRoutes;
import io.millrace.replication.region.RoutedConnections;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.World;
import io.millrace.security.Authorization;
import io.millrace.server.api.transaction.TransactionRelay;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.image.MetadataDelta;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// A broker's coordinators. Groups ask the transactions' before they take offsets that are
/// committed in one; those have the groups write the ends of such transactions.
///
/// Started and told of images on the metadata loop. Closed after the last image.
///
/// @param markers writes the ends of transactions to this broker's partitions
/// @param verifier asks the coordinators of transactions, wherever they are
record Coordinators(
    GroupCoordinatorHost groups,
    TransactionCoordinator transactions,
    MarkerWriter markers,
    CoordinatorVerifier verifier,
    ShareCoordinatorHost shares,
    GroupStatePersister shareState,
    TransactionRelay relay,
    PartitionLogs logs) {

  /// @param brokers the way to other brokers
  /// @param image that clients are shown
  /// @param producerIds gives one that no producer has had, −1 while there is none
  /// @param authorization for topics that a group's regular expression matches
  static Coordinators of(
      World world,
      ConfigView configs,
      Peers brokers,
      Partitions partitions,
      Supplier<MetadataImage> image,
      LongSupplier producerIds,
      Authorization authorization) {
    int nodeId = configs.node().nodeId();
    String key = UnreadableShard.SKIP_SETTING;
    var skipped =
        (List<?>)
            ConfigDef.parseType(
                key, configs.node().properties().getOrDefault(key, ""), ConfigDef.Type.LIST);
    var logs = new PartitionLogs(partitions, SkippedBatches.parse(key, skipped));
    // Either needs the other one; nobody asks before both are there.
    AtomicReference<@Nullable CoordinatorVerifier> known = new AtomicReference<>();
    EventLoop loop = world.internalLoop();
    ShareCoordinatorHost shares =
        new ShareCoordinatorHost(world, nodeId, () -> configs.current().values(), logs);
    var latestOffsets =
        new LatestOffsets(
            partitions,
            new BrokerClient(brokers, "share-lag-" + nodeId, image, loop, LatestOffsets.TIMEOUT_MS),
            image);
    GroupStatePersister shareState =
        new GroupStatePersister(
            loop,
            world.clock(),
            new ShareStateClient(nodeId, loop, shares, brokers, image),
            latestOffsets);
    GroupCoordinatorHost groups =
        new GroupCoordinatorHost(
            world,
            nodeId,
            () -> configs.current().values(),
            groupLoops(world),
            logs,
            authorization.plugin(),
            (id, producerId, epoch, asked, adds, then) ->
                Invariant.present(known.get(), "verifier")
                    .verify(id, producerId, epoch, asked, adds, then),
            shareState,
            latestOffsets);
    RegionRoutes routes = partitions.regionLinks().routes();
    MarkerWriter markers = new MarkerWriter(partitions::table, groups.service(), world.clock());
    TransactionCoordinator transactions =
        new TransactionCoordinator(
            world,
            nodeId,
            configs.node().values(),
            brokers,
            routes,
            transactionLoops(world),
            logs,
            producerIds,
            markers);
    // Verification is part of Produce, so its connections are on the connection loops.
    CoordinatorVerifier verifier =
        new CoordinatorVerifier(
            brokers, routes, nodeId, world.loops().reversed(), image, transactions);
    known.set(verifier);
    var relayed = new BrokerConnections(brokers, loop, "transaction-relay-" + nodeId, image);
    var relay =
        new TransactionRelay(
            nodeId, new RoutedConnections(relayed, loop, routes), loop, authorization);
    return new Coordinators(
        groups, transactions, markers, verifier, shares, shareState, relay, logs);
  }

  static List<EventLoop> groupLoops(World world) {
    return world.serviceLoops("groups");
  }

  /// Transactional Produce waits for these, so they run no assignor.
  static List<EventLoop> transactionLoops(World world) {
    return world.serviceLoops("transactions");
  }

  List<UnreadableShard> unreadableShards() {
    return logs.unreadableOffsets().entrySet().stream()
        .map(it -> new UnreadableShard(it.getKey(), it.getValue()))
        .toList();
  }

  void start(MetadataImage image) {
    groups.start(image);
    transactions.start();
  }

  void onImage(MetadataDelta delta, MetadataImage image) {
    groups.onImage(delta, image);
    transactions.onImage(delta, image);
    shares.onImage(delta, image);
  }

  void close() {
    transactions.close();
    groups.close();
    verifier.close();
    shareState.stop();
    shares.close();
    relay.close();
  }
}

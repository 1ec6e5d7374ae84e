package io.millrace.spi;

import io.millrace.admin.change.Change;
import io.millrace.admin.plan.Review;
import io.millrace.coordination.group.GroupCoordinatorHost;
import io.millrace.coordination.share.ShareCoordinatorHost;
import io.millrace.coordination.transaction.TransactionCoordinator;
import io.millrace.log.compact.CompactorSettings;
import io.millrace.metadata.QuorumNode;
import io.millrace.peer.Peers;
import io.millrace.replication.Partitions;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.security.Authorization;
import io.millrace.security.ClientListener;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.MetadataImage;

/// The parts of a broker that features may use.
///
/// @param properties the node's static configuration
/// @param settings the current settings, including dynamic changes
/// @param onSettingsChange registers a listener, which runs on the `metadata` loop
/// @param brokers opens connections to brokers, usually for a `BrokerClient`
/// @param clientImage the metadata that clients see
/// @param localApis calls this broker's Kafka API handlers with the node's own identity
/// @param review the risks of a change, as far as the metadata shows them. Requests through
///   `localApis` need no consent, so their sender must ask for it
public record BrokerContext(
    World world,
    int nodeId,
    Map<String, String> properties,
    Supplier<Settings> settings,
    Consumer<Consumer<Settings>> onSettingsChange,
    QuorumNode quorum,
    Peers brokers,
    Partitions partitions,
    GroupCoordinatorHost groups,
    TopicGrowth growth,
    TransactionCoordinator transactions,
    ShareCoordinatorHost shares,
    Supplier<MetadataImage> clientImage,
    Consumer<CommitFence> addCommitFence,
    Authorization authorization,
    List<ClientListener> listeners,
    Function<ApiMessage, CompletableFuture<ApiMessage>> localApis,
    Function<Change, Review> review,
    EventLoop dutyLoop) {

  /// A broker's effective settings at one moment.
  public record Settings(
      AbstractConfig values, Map<String, String> topicDefaults, CompactorSettings compactor) {}
}

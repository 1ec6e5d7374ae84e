package io.millrace.linking.host;

import io.millrace.coordination.group.GroupCoordinatorHost;
import io.millrace.coordination.transaction.TransactionCoordinator;
import io.millrace.metadata.QuorumNode;
import io.millrace.peer.Peers;
import io.millrace.replication.Partitions;
import io.millrace.runtime.World;
import io.millrace.security.Authorization;
import io.millrace.security.ClientListener;
import io.millrace.spi.TopicGrowth;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiMessage;

/// The parts of a broker that links use.
///
/// @param topicDefaults the current defaults of topic settings
/// @param apis this broker's Kafka API handlers, called with the node's own identity
public record LocalBroker(
    World world,
    int nodeId,
    QuorumNode quorum,
    Peers brokers,
    Partitions partitions,
    GroupCoordinatorHost groups,
    TopicGrowth growth,
    TransactionCoordinator transactions,
    CommitLeases leases,
    Authorization authorization,
    List<ClientListener> listeners,
    Supplier<Map<String, String>> topicDefaults,
    Function<ApiMessage, CompletableFuture<ApiMessage>> apis) {}

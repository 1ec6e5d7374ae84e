package io.millrace.linking.remote;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.millrace.admin.api.KafkaTransport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.link.ClusterIdentity;
import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.peer.BrokerClient;
import io.millrace.peer.ListedOffset;
import io.millrace.peer.NoResponseException;
import io.millrace.peer.PartitionRequests;
import io.millrace.peer.PeerFailure;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.Peers;
import io.millrace.peer.ResponseReader;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.BrokerNotAvailableException;
import org.apache.kafka.common.errors.InconsistentClusterIdException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// A client for everything but the mirror's fetches. Call it on the loop `links`, where its futures
/// also complete.
public final class RemoteCluster {
  public static final String CLIENT_ID = "millrace-link";
  public static final int TIMEOUT_MS = 10_000;

  private static final int MAX_ATTEMPTS = 3;
  private static final int METADATA_TIMEOUT_MS = 5_000;

  private final RemoteSettings settings;
  private final RemoteSecurity security;
  private final boolean ownsSecurity;
  private final EventLoop loop;

  /// The bootstrap servers, then the brokers of the last response.
  private List<Node> candidates;

  private Node contact;

  /// Set while the remote leads to another cluster. Requests that fail because this client then
  /// disconnects report it too.
  private volatile @Nullable ApiException wrongCluster;

  private final MetadataParser metadataParser = new MetadataParser();

  /// Null until the TLS stores and the login have been opened.
  private volatile @Nullable BrokerClient client;

  private volatile boolean closed;

  public RemoteCluster(World world, EventLoop loop, RemoteSettings settings) {
    this(loop, settings, new RemoteSecurity(world, settings), true);
  }

  private RemoteCluster(
      EventLoop loop, RemoteSettings settings, RemoteSecurity security, boolean ownsSecurity) {
    this.settings = settings;
    this.security = security;
    this.ownsSecurity = ownsSecurity;
    this.loop = loop;
    this.candidates = settings.bootstrap();
    this.contact = candidates.getFirst();
  }

  /// A client with its own connections, which the caller closes.
  public RemoteCluster duplicate() {
    var copy = new RemoteCluster(loop, settings, security, false);
    copy.candidates = candidates;
    copy.contact = contact;
    return copy;
  }

  /// Applies changed credentials. This client reconnects, so the status shows wrong ones at once.
  public CompletableFuture<?> rotate(Map<String, String> properties) {
    return completedFuture(properties)
        .thenCompose(_ -> security.rotate(RemoteSettings.parse(name(), properties)))
        .thenAcceptAsync(
            changed -> {
              if (changed && client instanceof BrokerClient open) {
                open.disconnectAll();
              }
            },
            loop);
  }

  public String name() {
    return settings.name();
  }

  /// All topics, if the remote is still this cluster.
  public CompletableFuture<RemoteMetadata> metadata(ClusterIdentity expected) {
    return metadata(new MetadataRequestData().setTopics(null), expected);
  }

  /// Also selects the broker for [#send(ApiMessage)] and [#call].
  ///
  /// @param expected null for any
  public CompletableFuture<RemoteMetadata> metadata(
      MetadataRequestData request, @Nullable ClusterIdentity expected) {
    return security
        .peers()
        .handleAsync((_, _) -> request, loop)
        .thenCompose(_ -> metadata(request, expected, Math.min(MAX_ATTEMPTS, candidates.size())))
        .thenApply(metadata -> {
          if (expected != null && !expected.hasSameHistory(metadata.identity())) {
            throw mismatch(expected, metadata.identity());
          }
          return metadata;
        });
  }

  private CompletableFuture<RemoteMetadata> metadata(
      MetadataRequestData request, @Nullable ClusterIdentity expected, int attempts) {
    Node asked = contact;
    return send(asked, PeerRequest.of(request), METADATA_TIMEOUT_MS)
        .thenCombine(
            send(asked, PeerRequest.of(ClusterIncarnation.request()), METADATA_TIMEOUT_MS),
            (response, cluster) -> {
              Requests.check(
                  ((DescribeClusterResponseData) cluster).errorCode(),
                  "describe the remote cluster");
              var metadata =
                  RemoteMetadata.of(
                      Requests.identity(cluster),
                      security.peers().resultNow(),
                      (MetadataResponseData) response);
              if (expected != null && !expected.isSameCluster(metadata.identity())) {
                ApiException mismatch = mismatch(expected, metadata.identity());
                wrongCluster = mismatch;
                throw mismatch;
              }
              if (expected != null) {
                wrongCluster = null;
              }
              candidates =
                  Stream.concat(settings.bootstrap().stream(), metadata.brokers().values().stream())
                      .toList();
              return metadata;
            })
        .exceptionallyCompose(failure -> {
          contact = candidates.get((candidates.indexOf(asked) + 1) % candidates.size());
          // A new connection resolves the name again.
          if (client instanceof BrokerClient open) {
            open.disconnect(asked);
          }
          return attempts > 1 ? metadata(request, expected, attempts - 1) : failedFuture(failure);
        });
  }

  /// Whether this broker has seen another one fenced, and knows newer leaders. If so, later
  /// requests go to it.
  public CompletableFuture<Boolean> switchIfNewer(Node broker, RemoteMetadata known) {
    return send(broker, Requests.clusterId())
        .thenCompose(response ->
            known.brokers().keySet().stream()
                    .allMatch(id -> ((MetadataResponseData) response).brokers().find(id) != null)
                ? completedFuture(response)
                : send(broker, new MetadataRequestData().setTopics(null)))
        .thenApply(response -> {
          boolean newer = known.isOlderThan((MetadataResponseData) response);
          if (newer) {
            contact = broker;
          }
          return newer;
        });
  }

  private ApiException mismatch(ClusterIdentity expected, ClusterIdentity found) {
    return new InconsistentClusterIdException(
        expected.clusterId().equals(found.clusterId())
            ? expected.describeChange(found)
            : "The remote '"
                + name()
                + "' leads to cluster "
                + found.clusterId()
                + ", but the link belongs to cluster "
                + expected.clusterId()
                + ".");
  }

  /// Calls a management operation of a Millrace cluster.
  public <Q, R> CompletableFuture<R> call(Operation<Q, R> operation, Q request) {
    return send(KafkaTransport.read(operation, request))
        .thenApply(
            response -> KafkaTransport.response(operation, (DescribeConfigsResponseData) response));
  }

  /// All settings of these resources. Each result has its own error code.
  public CompletableFuture<List<DescribeConfigsResponseData.DescribeConfigsResult>> describeConfigs(
      ConfigResource.Type type, Collection<String> names) {
    var request = new DescribeConfigsRequestData();
    names.forEach(name ->
        request
            .resources()
            .add(
                new DescribeConfigsResource()
                    .setResourceType(type.id())
                    .setResourceName(name)
                    .setConfigurationKeys(null)));
    return send(request).thenApply(response -> ((DescribeConfigsResponseData) response).results());
  }

  /// Asks the leaders, which are found by topic id. Fails unless every offset is known.
  public CompletableFuture<Map<TopicIdPartition, Long>> listOffsets(
      RemoteMetadata metadata,
      Collection<TopicIdPartition> partitions,
      long timestamp,
      IsolationLevel isolation) {
    return lookUpOffsets(metadata, partitions, timestamp, isolation)
        .thenApply(found -> {
          Map<TopicIdPartition, Long> offsets = new LinkedHashMap<>();
          found.forEach((id, listed) -> offsets.put(id, listed.require()));
          return offsets;
        });
  }

  /// The same with each partition's own result.
  public CompletableFuture<Map<TopicIdPartition, ListedOffset>> lookUpOffsets(
      RemoteMetadata metadata,
      Collection<TopicIdPartition> partitions,
      long timestamp,
      IsolationLevel isolation) {
    Map<Node, Map<TopicPartition, TopicIdPartition>> byLeader = new LinkedHashMap<>();
    for (TopicIdPartition id : partitions) {
      byLeader
          .computeIfAbsent(metadata.leader(id), _ -> new LinkedHashMap<>())
          .put(new TopicPartition(metadata.name(id.topicId()), id.partition()), id);
    }
    Map<TopicIdPartition, ListedOffset> result = new LinkedHashMap<>();
    return Requests.forAll(
            byLeader.entrySet(),
            led ->
                send(
                        led.getKey(),
                        PartitionRequests.listOffsets(
                            PartitionRequests.at(led.getValue().keySet(), timestamp), isolation))
                    .thenApply(ListedOffset::parse)
                    .thenAccept(offsets ->
                        led.getValue()
                            .forEach((name, id) ->
                                result.put(id, Objects.requireNonNull(offsets.get(name))))))
        .thenApply(_ -> result);
  }

  public CompletableFuture<ApiMessage> send(ApiMessage request) {
    return send(contact, request);
  }

  public CompletableFuture<ApiMessage> send(Node broker, ApiMessage request) {
    return send(broker, PeerRequest.of(request));
  }

  public CompletableFuture<ApiMessage> send(Node broker, PeerRequest request) {
    return send(broker, request, TIMEOUT_MS);
  }

  private CompletableFuture<ApiMessage> send(Node broker, PeerRequest request, int timeoutMs) {
    if (closed) {
      return new CompletableFuture<>();
    }
    if (!(client instanceof BrokerClient open)) {
      return security
          .peers()
          .whenCompleteAsync((_, _) -> {}, loop)
          .thenAccept(this::maybeOpen)
          .thenCompose(_ -> send(broker, request, timeoutMs));
    }
    ResponseReader reader =
        request.api() == ApiKeys.METADATA
            ? metadataParser::parse
            : ResponseReader.copying(request.api());
    return open.send(broker, request, timeoutMs, reader)
        .exceptionallyCompose(failure ->
            failedFuture(
                failure instanceof NoResponseException it ? error(broker, it.failure()) : failure));
  }

  private void maybeOpen(Peers peers) {
    if (client == null) {
      client = new BrokerClient(peers, CLIENT_ID, () -> MetadataImage.EMPTY, loop, TIMEOUT_MS);
    }
  }

  /// Not a retriable error: an admin client would repeat the operation instead of showing the
  /// reason.
  private ApiException error(Node broker, PeerFailure failure) {
    if (List.of("closed", "closed here").contains(failure.reason())
        && wrongCluster instanceof ApiException cause) {
      return cause;
    }
    String remote =
        "the remote '" + name() + "' at " + Utils.formatAddress(broker.host(), broker.port());
    String hint =
        failure.kind() == PeerFailure.Kind.CLOSED
            ? ". If it is running, check the remote's security.protocol."
            : "";
    return failure.kind() == PeerFailure.Kind.UNSUPPORTED
        ? new InvalidRequestException(
            "Links need Apache Kafka 3.1 or later, but "
                + remote
                + " is older: "
                + failure.reason())
        : new BrokerNotAvailableException(
            "Cannot reach " + remote + ": " + failure.reason() + hint);
  }

  public void close() {
    if (ownsSecurity) {
      security.close();
    }
    closed = true;
    if (client instanceof BrokerClient open) {
      open.close();
    }
  }
}

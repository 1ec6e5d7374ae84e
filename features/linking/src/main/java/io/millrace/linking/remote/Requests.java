package io.millrace.linking.remote;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.link.ClusterIdentity;
import io.millrace.metadata.identity.ClusterIncarnation;
import io.millrace.network.request.ErrorResponses;
import io.millrace.peer.PeerRequest;
import io.millrace.replication.fetcher.FetchResponseReader;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Requests that links send as a consumer would, and the handling of their results.
public final class Requests {

  private Requests() {}

  /// @throws ApiException unless the code is NONE
  public static void check(short code, String action) {
    Errors error = Errors.forCode(code);
    if (error != Errors.NONE) {
      throw error.exception("Cannot " + action + ": " + error + ".");
    }
  }

  /// The results in order. Completes when all have, and fails if any has.
  public static <T, R> CompletableFuture<List<R>> forAll(
      Collection<T> items, Function<T, CompletableFuture<R>> start) {
    List<CompletableFuture<R>> started = items.stream().map(start).toList();
    return CompletableFuture.allOf(started.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> started.stream().map(CompletableFuture::resultNow).toList());
  }

  /// Runs the action for one chunk after the other, until one fails.
  public static <T> CompletableFuture<?> inChunks(
      List<T> items, int size, Function<List<T>, CompletableFuture<?>> action) {
    CompletableFuture<?> done = completedFuture(null);
    for (int from = 0; from < items.size(); from += size) {
      List<T> chunk = items.subList(from, Math.min(items.size(), from + size));
      done = done.thenCompose(_ -> action.apply(chunk));
    }
    return done;
  }

  /// Brokers without the management API take an operation for a topic name.
  public static boolean isUnknownOperation(Throwable failure) {
    return switch (Errors.forException(failure)) {
      case INVALID_TOPIC_EXCEPTION,
          TOPIC_AUTHORIZATION_FAILED,
          UNKNOWN_TOPIC_OR_PARTITION,
          RESOURCE_NOT_FOUND ->
          true;
      default -> false;
    };
  }

  /// The text for a status.
  public static String reason(Throwable failure) {
    Throwable cause = ErrorResponses.unwrap(failure);
    return cause instanceof ApiException ? String.valueOf(cause.getMessage()) : cause.toString();
  }

  /// Asks for the cluster id and the brokers only.
  public static MetadataRequestData clusterId() {
    return new MetadataRequestData().setTopics(List.of());
  }

  /// In the versions that name topics by id.
  public static PeerRequest byTopicId(FetchRequestData fetch) {
    return new PeerRequest(
        ApiKeys.FETCH,
        FetchResponseReader.OLDEST_VERSION,
        ApiKeys.FETCH.latestVersion(false),
        _ -> fetch);
  }

  /// Fetches the batch at an offset without waiting.
  public static FetchRequestData oneBatch(
      Uuid topicId, int partition, long offset, IsolationLevel isolation) {
    return new FetchRequestData()
        .setIsolationLevel(isolation.id())
        .setTopics(
            List.of(
                new FetchRequestData.FetchTopic()
                    .setTopicId(topicId)
                    .setPartitions(
                        List.of(
                            new FetchRequestData.FetchPartition()
                                .setPartition(partition)
                                .setFetchOffset(offset)
                                .setPartitionMaxBytes(1)))));
  }

  /// The result of [#oneBatch].
  public static FetchResponseData.PartitionData fetched(ApiMessage message, String action) {
    var response = (FetchResponseData) message;
    check(response.errorCode(), action);
    if (response.responses().isEmpty()) {
      throw new ThrottlingQuotaExceededException(
          "Cannot " + action + ": the request was throttled.");
    }
    var partition = response.responses().getFirst().partitions().getFirst();
    check(partition.errorCode(), action);
    return partition;
  }

  /// The result of [ClusterIncarnation#request].
  public static ClusterIdentity identity(ApiMessage message) {
    var response = (DescribeClusterResponseData) message;
    return identity(
        response.clusterId(),
        ClusterIncarnation.of(response),
        ClusterIncarnation.restores(response));
  }

  public static ClusterIdentity identity(
      String clusterId, Uuid incarnation, @Nullable Integer restores) {
    return new ClusterIdentity(
        clusterId,
        ClusterIncarnation.isKnown(incarnation) ? incarnation.toString() : null,
        restores);
  }
}

package io.millrace.coordination.share;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.peer.BrokerConnections;
import io.millrace.peer.Leaders;
import io.millrace.peer.PeerRequest;
import io.millrace.peer.Peers;
import io.millrace.peer.ResponseHandler;
import io.millrace.runtime.EventLoop;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.share.SharePartitionKey;

/// Sends state requests to a share-partition's coordinator, on this broker or another. Confined to
/// its loop.
public final class ShareStateClient {
  /// Longer than the coordinator's default write timeout.
  private static final int TIMEOUT_MS = 6_000;

  private static final long BACKOFF_STEP_MS = 3;
  private static final long MAX_BACKOFF_MS = 250;

  private final int nodeId;
  private final EventLoop loop;
  private final ShareCoordinatorHost local;
  private final BrokerConnections brokers;
  private final Supplier<MetadataImage> image;
  private boolean closed;

  public ShareStateClient(
      int nodeId,
      EventLoop loop,
      ShareCoordinatorHost local,
      Peers peers,
      Supplier<MetadataImage> image) {
    this.nodeId = nodeId;
    this.loop = loop;
    this.local = local;
    this.brokers = new BrokerConnections(peers, loop, "share-state-" + nodeId, image);
    this.image = image;
  }

  /// @param retry called after each retriable error; returns whether to send the request again
  /// @param then receives the final response and its error, in a later step of the loop
  public void send(
      SharePartitionKey key,
      ApiMessage request,
      BooleanSupplier retry,
      BiConsumer<ApiMessage, Errors> then) {
    attempt(new Call(key, request, retry, then), 1);
  }

  private record Call(
      SharePartitionKey key,
      ApiMessage request,
      BooleanSupplier retry,
      BiConsumer<ApiMessage, Errors> then) {}

  private void attempt(Call call, int attempt) {
    Consumer<ApiMessage> respond =
        response -> loop.execute(() -> onResponse(call, attempt, response));
    Runnable fail =
        () -> respond.accept(StateMessages.error(call.request, Errors.COORDINATOR_NOT_AVAILABLE));
    MetadataImage current = image.get();
    int coordinator = Leaders.of(current, ShareCoordinatorHost.shardOf(call.key, current));
    if (coordinator == nodeId) {
      CompletableFuture.completedFuture(call.request)
          .thenCompose(local::handle)
          .whenComplete((response, failure) -> {
            if (failure == null) {
              respond.accept(response);
            } else {
              fail.run();
            }
          });
    } else {
      brokers.send(
          coordinator,
          PeerRequest.of(call.request),
          TIMEOUT_MS,
          ResponseHandler.parsed(ApiKeys.forId(call.request.apiKey()), respond, _ -> fail.run()));
    }
  }

  private void onResponse(Call call, int attempt, ApiMessage response) {
    Errors error = StateMessages.errorOf(response);
    if (error == null) {
      call.then.accept(
          StateMessages.error(call.request, Errors.INVALID_REQUEST), Errors.INVALID_REQUEST);
    } else if (!closed && isRetriable(call.key, error) && call.retry.getAsBoolean()) {
      long backoffMs = Math.min(attempt * BACKOFF_STEP_MS, MAX_BACKOFF_MS);
      loop.schedule(MILLISECONDS.toNanos(backoffMs), () -> attempt(call, attempt + 1));
    } else {
      call.then.accept(response, error);
    }
  }

  private boolean isRetriable(SharePartitionKey key, Errors error) {
    return switch (error) {
      case FENCED_LEADER_EPOCH -> false;
      // The coordinator's metadata may be behind ours.
      case UNKNOWN_TOPIC_OR_PARTITION ->
          image.get().topics().getPartition(key.topicId(), key.partition()) != null;
      default -> error.exception() instanceof RetriableException;
    };
  }

  public void close() {
    closed = true;
    brokers.close();
  }
}

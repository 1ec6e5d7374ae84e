package io.millrace.tiering.backup;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.millrace.admin.change.Change;
import io.millrace.admin.plan.Review;
import io.millrace.peer.BrokerClient;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.spi.MetadataRows;
import io.millrace.spi.management.BrokerFanOut;
import java.util.Collection;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// The parts of a broker that backups use. All requests have the node's identity, and their futures
/// complete on the loop.
///
/// @param apis this broker's own request handlers
public record BackupHost(
    World world,
    EventLoop loop,
    String clusterId,
    Supplier<MetadataImage> image,
    Function<ApiMessage, CompletableFuture<ApiMessage>> apis,
    Function<Change, Review> review,
    BrokerFanOut brokers,
    MetadataRows rows,
    BackupSecrets secrets,
    boolean hasAuthorizer) {
  public static final int TIMEOUT_MS = 8_000;

  /// With one more request, it stays below the time-out of an operation.
  private static final int RETRY_PERIOD_MS = 15_000;

  <R> CompletableFuture<R> send(ApiMessage request, Class<R> response) {
    return apis.apply(request).thenApplyAsync(response::cast, loop);
  }

  BrokerClient client() {
    return brokers.client();
  }

  /// Null if the partition does not exist.
  @Nullable PartitionRegistration partition(TopicPartition id) {
    return image.get().topics().getTopic(id.topic()) instanceof TopicImage topic
        ? topic.partitions().get(id.partition())
        : null;
  }

  /// Repeats idempotent work while leaders move or coordinators load.
  <T> CompletableFuture<T> retry(Supplier<CompletableFuture<T>> work) {
    return client().retry(RETRY_PERIOD_MS, work);
  }

  /// Runs the calls one after another, and stops at the first failure.
  <T> CompletableFuture<?> forEach(Collection<T> items, Function<T, CompletableFuture<?>> call) {
    CompletableFuture<?> last = completedFuture(null);
    for (T item : items) {
      last = last.thenComposeAsync(_ -> call.apply(item), loop);
    }
    return last;
  }

  /// @throws org.apache.kafka.common.errors.ApiException unless the code is NONE
  static void check(String subject, short code, @Nullable String message) {
    Errors error = Errors.forCode(code);
    if (error != Errors.NONE) {
      throw error.exception(subject + ": " + Objects.requireNonNullElse(message, error.message()));
    }
  }
}

package io.millrace.admin.client;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.InterruptException;

/// Waits for results of Kafka's clients, whose own time-outs bound the wait.
public final class Futures {
  private Futures() {}

  /// @throws KafkaException the client's own exception
  /// @throws InterruptException if the thread is interrupted
  public static <T> T get(Future<T> future) {
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    }
  }

  /// The result for one key of a batched request.
  public static <K, T> T get(Map<K, KafkaFuture<T>> futures, K key) {
    return get(Objects.requireNonNull(futures.get(key)));
  }
}

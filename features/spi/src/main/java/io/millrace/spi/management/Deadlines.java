package io.millrace.spi.management;

import io.millrace.network.request.ErrorResponses;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.TimeoutException;

/// Time-outs for futures on a loop's clock. [CompletableFuture#orTimeout] cannot be simulated.
public final class Deadlines {

  private Deadlines() {}

  /// Starts `work` on the loop. The result is completed there too, with Kafka's [TimeoutException]
  /// if the work takes too long. The work is not cancelled.
  public static <T> CompletableFuture<T> run(
      EventLoop loop, int timeoutMs, Supplier<? extends CompletionStage<T>> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Timer timer =
        loop.schedule(
            timeoutMs * 1_000_000L,
            () ->
                result.completeExceptionally(
                    new TimeoutException("no response within " + timeoutMs + " ms")));
    var _ =
        CompletableFuture.supplyAsync(work, loop)
            .thenCompose(started -> started)
            .whenCompleteAsync(
                (value, failure) -> {
                  timer.cancel();
                  if (failure == null) {
                    result.complete(value);
                  } else {
                    result.completeExceptionally(ErrorResponses.unwrap(failure));
                  }
                },
                loop);
    return result;
  }
}

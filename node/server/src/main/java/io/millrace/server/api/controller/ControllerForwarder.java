package io.millrace.server.api.controller;

import io.millrace.network.request.ErrorResponses;
import io.millrace.network.request.Request;
import io.millrace.network.request.message.ApiDescriptor;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Timer;
import io.millrace.server.api.Forwarder;
import io.millrace.server.api.controller.RetryQueue.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.errors.NotControllerException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/// Forwards to the active controller, in this process or another. While none is known, or the one
/// that was asked is not active (any more), it is asked again for a minute, as in Kafka. As there,
/// a retry can be refused because an attempt whose response was lost has succeeded.
///
/// An answer is given when this broker's own image shows the change, so that a client that asks on
/// finds what it was told.
public final class ControllerForwarder implements Forwarder {

  /// The admin client's default timeout. It does not retry a call that the broker has timed out.
  private static final long RETRY_TIMEOUT_NANOS = 60_000_000_000L;

  /// A change is answered after so long even where the image is late.
  private static final long VISIBLE_WITHIN_NANOS = 1_000_000_000;

  /// Kafka's heartbeat interval, by which its shutdown usually outlasts a change in flight.
  private static final long DRAIN_TIMEOUT_NANOS = 2_000_000_000;

  private static final long DRAIN_POLL_NANOS = 50_000_000;

  /// Chooses the way to the active controller. Any thread.
  @FunctionalInterface
  public interface Routes {
    /// Null while no controller is known to be active.
    @Nullable ControllerRoute current();
  }

  /// Runs a step once this broker shows the metadata log up to an offset. Any thread.
  @FunctionalInterface
  public interface Visibility {
    void whenShown(long offset, Runnable then);
  }

  private final Routes routes;
  private final Clock clock;
  private final int attemptTimeoutMs;
  private final Visibility visibility;
  private final RetryQueue changes = new RetryQueue();
  private final AtomicInteger pendingChanges = new AtomicInteger();
  private volatile boolean draining;

  /// The quorum can be described while its leader accepts no change.
  private final RetryQueue reads = new RetryQueue();

  /// @param timeoutMs of each attempt: `request.timeout.ms`
  public ControllerForwarder(Routes routes, Clock clock, int timeoutMs, Visibility visibility) {
    this.routes = routes;
    this.visibility = visibility;
    this.clock = clock;
    this.attemptTimeoutMs = timeoutMs;
  }

  @Override
  public CompletionStage<ApiMessage> forward(Request request, ApiMessage body) {
    CompletableFuture<ApiMessage> answer = new CompletableFuture<>();
    long deadlineNanos = clock.nanos() + RETRY_TIMEOUT_NANOS;
    boolean readOnly = ApiDescriptor.of(request.api()).readOnly();
    if (!readOnly) {
      pendingChanges.incrementAndGet();
      if (draining) {
        // The connection is about to close, and the client then asks another broker.
        pendingChanges.decrementAndGet();
        return answer;
      }
      answer.whenComplete((_, _) -> pendingChanges.decrementAndGet());
    }
    RetryQueue queue = readOnly ? reads : changes;
    queue.submit(request.connection().loop(), () -> attempt(request, body, deadlineNanos, answer));
    return answer;
  }

  /// Forwards no further change, and runs `then` once none awaits its response, or after 2 s. A
  /// client that is disconnected earlier repeats its change, and is refused if the first attempt
  /// has succeeded. On that loop.
  public void drain(EventLoop loop, Runnable then) {
    draining = true;
    if (pendingChanges.get() == 0) {
      then.run();
    } else {
      awaitDrained(loop, clock.nanos() + DRAIN_TIMEOUT_NANOS, then);
    }
  }

  /// Ends one interval after the last change, in which its response is written.
  private void awaitDrained(EventLoop loop, long deadlineNanos, Runnable then) {
    boolean last = pendingChanges.get() == 0 || clock.nanos() - deadlineNanos >= 0;
    loop.schedule(DRAIN_POLL_NANOS, last ? then : () -> awaitDrained(loop, deadlineNanos, then));
  }

  private CompletionStage<Outcome> attempt(
      Request request, ApiMessage body, long deadlineNanos, CompletableFuture<ApiMessage> answer) {
    long leftMs = Math.ceilDiv(deadlineNanos - clock.nanos(), 1_000_000);
    if (leftMs <= 0) {
      answer.completeExceptionally(new TimeoutException("No active controller responded in time."));
      return CompletableFuture.completedFuture(Outcome.DONE);
    }
    return ask(request, body, Math.clamp(leftMs, 1, Math.max(1, attemptTimeoutMs)))
        .thenAccept(done -> complete(request, done, answer))
        .handle((_, failure) -> {
          if (failure != null) {
            Throwable cause = ErrorResponses.unwrap(failure);
            if (cause instanceof NotControllerException) {
              return Outcome.RETRY;
            }
            answer.completeExceptionally(cause);
          }
          return Outcome.DONE;
        });
  }

  /// Never throws: a repetition runs on a timer, where nobody would answer the client.
  private CompletionStage<ControllerRoute.Done> ask(Request request, ApiMessage body, int leftMs) {
    ControllerRoute route = routes.current();
    if (route == null) {
      return CompletableFuture.failedFuture(
          new NotControllerException("No active controller is known."));
    }
    try {
      return route.ask(request, body, leftMs);
    } catch (RuntimeException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private void complete(
      Request request, ControllerRoute.Done done, CompletableFuture<ApiMessage> answer) {
    ApiMessage response = done.response();
    if (request.api() == ApiKeys.DESCRIBE_QUORUM || done.committedOffset() < 0) {
      answer.complete(response);
      return;
    }
    visibility.whenShown(done.committedOffset(), () -> answer.complete(response));
    if (!answer.isDone()) {
      EventLoop loop = request.connection().loop();
      loop.execute(() -> {
        Timer timer = loop.schedule(VISIBLE_WITHIN_NANOS, () -> answer.complete(response));
        answer.thenRun(() -> loop.execute(timer::cancel));
      });
    }
  }
}

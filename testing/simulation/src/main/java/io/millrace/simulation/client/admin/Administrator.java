package io.millrace.simulation.client.admin;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.SimulatedClient;
import io.millrace.simulation.client.WireClient;
import io.millrace.simulation.model.ChangesStay;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/// Changes one thing after the other. When it is stopped, it looks whether everything that was
/// acknowledged is there. Lives on one loop.
abstract class Administrator implements SimulatedClient {

  private static final long CHECK_NANOS = 20_000_000_000L;

  final World world;
  final RandomGenerator random;
  private final EventLoop loop;
  private final String name;
  private final long pauseNanos;
  private boolean stopped;
  private boolean checked;
  private String last = "nothing";

  /// @param dice names the stream of random numbers
  /// @param pauseNanos between two changes, up to twice that
  Administrator(World world, String name, String dice, long pauseNanos) {
    this.world = world;
    this.loop = world.loops().getFirst();
    this.random = world.entropy().stream(dice);
    this.name = name;
    this.pauseNanos = pauseNanos;
  }

  /// Changes something with [#ask].
  abstract void change();

  /// Looks at everything, and says what it has found by [#found].
  abstract void check(long deadlineNanos);

  static InvariantBroken broken(String wrong) {
    return new InvariantBroken(ChangesStay.class, wrong);
  }

  @Override
  public void start() {
    later();
  }

  private void later() {
    loop.schedule(pauseNanos + random.nextLong(pauseNanos), this::next);
  }

  private void next() {
    if (stopped) {
      check(world.clock().nanos() + CHECK_NANOS);
    } else {
      change();
    }
  }

  /// Asks a broker to change something, and goes on after the answer.
  ///
  /// @param isOrdinary which errors are no reason for alarm, besides those that pass
  /// @param onAcknowledged gets a response without errors
  final void ask(
      WireClient broker,
      ApiMessage request,
      Predicate<Errors> isOrdinary,
      Consumer<ApiMessage> onAcknowledged) {
    ApiKeys api = ApiKeys.forId(request.apiKey());
    broker.send(
        api,
        request,
        answer -> {
          Errors error = answer == null ? null : Requests.error(answer);
          last = api + " " + error;
          if (error != null
              && error != Errors.NONE
              && !isOrdinary.test(error)
              && !(error.exception() instanceof RetriableException)) {
            throw EveryRequestAnswered.refused(name, last + " " + answer);
          }
          if (answer != null && error == Errors.NONE) {
            onAcknowledged.accept(answer);
          }
          later();
        });
  }

  /// What a check has found.
  ///
  /// @param wrong null where all is as it should be
  /// @param then looks at the next thing, or [#beContent]
  /// @param again looks once more, in a moment
  final void found(
      ClusterClient by, @Nullable String wrong, long deadlineNanos, Runnable then, Runnable again) {
    last = "check: " + wrong;
    if (wrong == null) {
      then.run();
    } else if (world.clock().nanos() > deadlineNanos) {
      throw broken(wrong);
    } else {
      by.later(again);
    }
  }

  /// Everything is there.
  final void beContent() {
    checked = true;
  }

  @Override
  public final void stop() {
    stopped = true;
  }

  @Override
  public final boolean isIdle() {
    return checked;
  }

  @Override
  public final String toString() {
    return name + ": " + (checked ? "content" : "busy") + ", last answer: " + last;
  }
}

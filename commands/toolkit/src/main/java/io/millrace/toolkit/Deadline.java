package io.millrace.toolkit;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Enforces `--timeout`: a command that makes no progress for that long ends, wherever it is
/// blocked.
///
/// The time-outs of Kafka's clients cannot guarantee this. They apply to each call, and some calls,
/// such as `flush`, have none. So the command runs on its own thread while the main thread watches
/// the clock. The clock starts when the command connects. A command that may legitimately run for
/// longer reports its progress with [#renew] or [#track]. Thread-safe.
public final class Deadline {

  /// Lets a request that times out at the deadline report its own, more specific error.
  static final Duration GRACE = Duration.ofSeconds(1);

  private static final Duration MAX_STALL = Duration.ofSeconds(2);
  private static final long CHECK_INTERVAL_MS = 50;
  private static final ScopedValue<Deadline> CURRENT = ScopedValue.newInstance();

  /// Closing it lets the clock run again.
  public interface Pause extends AutoCloseable {
    @Override
    void close();
  }

  private final LongSupplier clockNs;
  private @Nullable Duration limit;
  private long spentNs;
  private long updatedNs;
  private int pauses;
  private boolean lifted;
  private boolean expired;
  private Supplier<?> progress = () -> "";
  private Object lastProgress = "";
  private BooleanSupplier waiting = () -> true;
  private volatile Runnable onStall = () -> {};
  private volatile Supplier<CommandFailure> failure =
      () -> new CommandFailure(ExitCode.UNREACHABLE, "timed out", "");

  public Deadline(LongSupplier clockNs) {
    this.clockNs = clockNs;
  }

  /// The deadline of the command that runs on this thread; elsewhere, one without effect.
  public static Deadline current() {
    return CURRENT.isBound() ? CURRENT.get() : new Deadline(System::nanoTime);
  }

  /// Runs a command, and interrupts and abandons it when the deadline expires.
  ///
  /// @return the command's exit status
  /// @throws CommandFailure when the deadline expires
  public int enforce(IntSupplier command) {
    var task = new FutureTask<>(() -> ScopedValue.where(CURRENT, this).call(command::getAsInt));
    Thread.ofPlatform().name("command").daemon().start(task);
    try {
      while (true) {
        try {
          return task.get(CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
        } catch (TimeoutException _) {
          if (hasExpired()) {
            throw failure.get();
          }
          if (isStalled()) {
            onStall.run();
          }
        }
      }
    } catch (ExecutionException e) {
      throw e.getCause() instanceof RuntimeException thrown
          ? thrown
          : new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCode.FAILED, "interrupted", "", e);
    } finally {
      task.cancel(true);
    }
  }

  /// Starts the clock, unless it has been started.
  public synchronized void start(Duration timeout, Supplier<CommandFailure> onExpiry) {
    if (limit == null) {
      limit = timeout;
      failure = onExpiry;
      renew();
    }
  }

  /// Replaces the failure that an expiry reports. `onExpiry` runs on the main thread.
  public void explain(Supplier<CommandFailure> onExpiry) {
    failure = onExpiry;
  }

  /// Runs `action` repeatedly on the main thread while the command is stalled. It must not block,
  /// and may end the command with a [CommandFailure].
  public void whileStalled(Runnable action) {
    onStall = action;
  }

  /// Whether there has been no progress for two seconds, or for a quarter of a short time-out.
  synchronized boolean isStalled() {
    update();
    return limit != null
        && !lifted
        && pauses == 0
        && spentNs > Math.min(MAX_STALL.toNanos(), limit.toNanos() / 4);
  }

  /// The command has made progress and gets the full time-out again.
  public synchronized void renew() {
    spentNs = 0;
    updatedNs = clockNs.getAsLong();
  }

  /// Renews the deadline whenever `state` changes, and for as long as `isWaiting` is false.
  public synchronized void track(Supplier<?> state, BooleanSupplier isWaiting) {
    progress = state;
    lastProgress = state.get();
    waiting = isWaiting;
  }

  /// Allows more time, until the next renewal.
  public synchronized void extend(Duration extra) {
    spentNs -= extra.toNanos();
  }

  /// Stops the clock while the command waits for something other than the cluster.
  public Pause pause() {
    addPauses(1);
    return () -> addPauses(-1);
  }

  /// Removes the deadline of a command that is meant to outlast outages.
  public synchronized void lift() {
    lifted = true;
  }

  /// Negative once the deadline has passed; empty if there is none.
  public synchronized Optional<Duration> remaining() {
    update();
    return limit == null || lifted ? Optional.empty() : Optional.of(limit.minusNanos(spentNs));
  }

  /// Whether the grace period has passed, too. That is final.
  public synchronized boolean hasExpired() {
    expired |= remaining().filter(left -> left.plus(GRACE).isNegative()).isPresent();
    return expired;
  }

  private synchronized void addPauses(int change) {
    update();
    pauses += change;
  }

  private void update() {
    long nowNs = clockNs.getAsLong();
    spentNs += pauses == 0 ? nowNs - updatedNs : 0;
    updatedNs = nowNs;
    Object state = progress.get();
    if (!state.equals(lastProgress) || !waiting.getAsBoolean()) {
      lastProgress = state;
      renew();
    }
  }
}

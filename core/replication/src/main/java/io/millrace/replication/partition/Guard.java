package io.millrace.replication.partition;

import io.millrace.log.hosted.LogOwner;
import io.millrace.runtime.DiskStalledException;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The lock of one partition, and the way to its [Replica]. A change is a *step*: [#step] locks,
/// runs it, checks the [ReplicaInvariants], unlocks, and runs its [Effects]. [#inspect] only reads.
///
/// A capturing lambda is an allocation, so the few steps that run for each batch spell out [#step]
/// instead. `PartitionArchitectureTest` lists them.
final class Guard {

  interface Step<T extends @Nullable Object, E extends Exception> {
    T apply(Effects effects) throws E;
  }

  interface VoidStep<E extends Exception> {
    void apply(Effects effects) throws E;
  }

  private final Replica replica;
  private Effects current;

  /// The effects of a finished step, for the next one. Returned without the lock.
  private final AtomicReference<@Nullable Effects> spare;

  private boolean ticking;

  Guard(Replica replica) {
    this.replica = replica;
    this.current = new Effects(this, replica);
    this.spare = new AtomicReference<>(current);
  }

  /// A step within another one is a part of it.
  <T extends @Nullable Object, E extends Exception> T step(Step<T, E> step) throws E {
    if (Thread.holdsLock(this)) {
      return step.apply(current);
    }
    Effects effects;
    T result;
    synchronized (this) {
      effects = begin();
      result = step.apply(effects);
      effects.end();
    }
    effects.run();
    return result;
  }

  /// A step that throws no checked exception.
  <T extends @Nullable Object> T update(Function<Effects, T> step) {
    return step(step::apply);
  }

  <E extends Exception> void run(VoidStep<E> step) throws E {
    step(effects -> {
      step.apply(effects);
      return this;
    });
  }

  synchronized <T extends @Nullable Object> T inspect(Function<Replica, T> read) {
    return read.apply(replica);
  }

  synchronized long inspectLong(ToLongFunction<Replica> read) {
    return read.applyAsLong(replica);
  }

  /// A step of background work, which is skipped if the log is not usable.
  void runOnLog(LogOwner.LogStep step) throws IOException {
    run(effects -> {
      effects.skipTick();
      if (!replica.suspended().awaitNone()) {
        throw new DiskStalledException(replica.hosted().directory().path());
      }
      if (replica.isUsable()) {
        step.run(replica.log());
      }
    });
  }

  /// A slow disk call has returned. Wakes fetches, and applies postponed metadata.
  void afterDiskCall() {
    run(effects -> {
      replica.markProgress();
      effects.apply(replica.roles().takePostponed());
    });
  }

  /// Takes back effects that have been run.
  void reuse(Effects done) {
    spare.setRelease(done);
  }

  // All further methods need the lock.

  /// Begins a step, which [Effects#end] ends.
  Effects begin() {
    Effects effects = spare.getAcquire();
    if (effects == null) {
      effects = new Effects(this, replica);
    } else {
      spare.setRelease(null);
    }
    current = effects;
    effects.begin();
    return effects;
  }

  /// Of the current step.
  Effects effects() {
    return current;
  }

  /// A step that has released the lock is the current one again.
  void resume(Effects ofStep) {
    current = ofStep;
  }

  /// Returns true if the host must be asked for a [RoleTransitions#onTick] now.
  boolean startTicking() {
    boolean starts = !ticking && replica.isLeading();
    ticking |= starts;
    return starts;
  }

  /// Returns false if the replica needs no more ticks before its next step.
  boolean keepTicking() {
    current.skipTick();
    ticking = replica.role() instanceof LeaderReplica leader && !leader.isIdle();
    return ticking;
  }
}

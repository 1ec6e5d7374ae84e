package io.millrace.runtime.real.stall;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// The two internal JDK interfaces that [LoopThread] uses: a virtual thread with its own scheduler,
/// and pinning. The launcher opens them.
final class Continuations {
  private record Access(Constructor<?> builder, MethodHandle pin, MethodHandle unpin) {}

  private static final @Nullable Access ACCESS = lookUp();

  private Continuations() {}

  private static @Nullable Access lookUp() {
    try {
      Constructor<?> builder =
          Class.forName("java.lang.ThreadBuilders$VirtualThreadBuilder")
              .getDeclaredConstructor(Executor.class);
      Class<?> continuation = Class.forName("jdk.internal.vm.Continuation");
      MethodHandles.Lookup lookup = MethodHandles.lookup();
      return builder.trySetAccessible()
          ? new Access(
              builder,
              lookup.unreflect(continuation.getMethod("pin")),
              lookup.unreflect(continuation.getMethod("unpin")))
          : null;
    } catch (ReflectiveOperationException _) {
      return null;
    }
  }

  static boolean areAvailable() {
    return ACCESS != null;
  }

  /// Starts a virtual thread that leaves its carrier only in [#yieldCarrier]. It waits for locks
  /// like a platform thread, without the JDK's extra handoff.
  static void startPinned(String name, Executor scheduler, Runnable work) {
    Access access = Objects.requireNonNull(ACCESS);
    Runnable pinned =
        () -> {
          invoke(access.pin());
          try {
            work.run();
          } finally {
            invoke(access.unpin());
          }
        };
    try {
      ((Thread.Builder) access.builder().newInstance(scheduler)).name(name).start(pinned);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("cannot start a virtual thread", e);
    }
  }

  /// Has no effect with a native frame on the stack.
  @SuppressWarnings("ThreadPriorityCheck")
  static void yieldCarrier() {
    Access access = Objects.requireNonNull(ACCESS);
    invoke(access.unpin());
    Thread.yield();
    invoke(access.pin());
  }

  private static void invoke(MethodHandle method) {
    try {
      method.invokeExact();
    } catch (Throwable thrown) {
      throw new LinkageError("cannot change the pinning of a virtual thread", thrown);
    }
  }
}

package io.millrace.tiering.store.transfer;

import io.millrace.tiering.store.Completion;
import io.millrace.tiering.store.SegmentStore.Done;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs queued calls, a few at a time. After a failure no further call begins.
///
/// The outcome waits for the calls under way, so that no upload overtakes its own deletion.
public final class CallGroup {
  private static final int AT_ONCE = 4;

  private final Iterator<? extends Call<?>> calls;
  private final Completion<Done> then;
  private int running = AT_ONCE;
  private @Nullable IOException failure;

  private CallGroup(List<? extends Call<?>> calls, Completion<Done> then) {
    this.calls = calls.iterator();
    this.then = then;
  }

  public static void run(List<? extends Call<?>> calls, Completion<Done> then) {
    CallGroup group = new CallGroup(calls, then);
    for (int i = 0; i < AT_ONCE; i++) {
      group.onPlaceFree(null);
    }
  }

  private synchronized void onPlaceFree(@Nullable IOException failed) {
    if (failure == null) {
      failure = failed;
    }
    if (failure == null && calls.hasNext()) {
      start(calls.next());
    } else if (--running == 0) {
      if (failure == null) {
        then.onDone(Done.DONE);
      } else {
        then.onFailed(failure);
      }
    }
  }

  private <T> void start(Call<T> call) {
    call.start(Completion.of(_ -> onPlaceFree(null), this::onPlaceFree));
  }
}

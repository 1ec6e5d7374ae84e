package io.millrace.tiering.store;

import io.millrace.runtime.ObjectStore;
import java.io.IOException;
import java.util.function.Consumer;

/// Gets the outcome of a call to a [SegmentStore], exactly once and on any thread.
public interface Completion<T> extends ObjectStore.Answer<T> {

  /// A step on the way to this outcome: its result goes to `next`, its failure comes here.
  default <S> Completion<S> after(Consumer<S> next) {
    return of(next, this::onFailed);
  }

  static <T> Completion<T> of(Consumer<T> done, Consumer<IOException> failed) {
    return new Completion<>() {
      @Override
      public void onDone(T result) {
        done.accept(result);
      }

      @Override
      public void onFailed(IOException failure) {
        failed.accept(failure);
      }
    };
  }
}

package io.millrace.tiering.store.transfer;

import io.millrace.tiering.store.Completion;

/// Work for a store that has not begun yet.
@FunctionalInterface
public interface Call<T> {

  void start(Completion<T> then);
}

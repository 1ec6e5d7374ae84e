package io.millrace.tiering.store;

import java.io.IOException;

/// Gets the outcome of a call to a store, exactly once and on any thread.
public interface Completion<T> {

  void onDone(T result);

  /// The call may have had its effect all the same. A [java.nio.file.NoSuchFileException] says that
  /// the store has no such segment.
  void onFailed(IOException failure);
}

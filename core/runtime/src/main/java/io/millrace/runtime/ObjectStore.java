package io.millrace.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.Supplier;

/// Objects outside of the node, by keys such as `a/b/c`. Thread-safe; no call waits.
///
/// A call is answered at most once, on any thread. The store may hang, so callers keep deadlines.
public interface ObjectStore {

  /// As a length: up to the object's end.
  long TO_END = -1;

  /// Gets the outcome of a call.
  interface Answer<T> {
    void onDone(T result);

    /// The call may have had its effect all the same. A [java.nio.file.NoSuchFileException] says
    /// that the store has no such object.
    void onFailed(IOException failure);
  }

  /// Takes the bytes of a range, on a thread of the store, and reads no further. What it throws
  /// fails the call.
  @FunctionalInterface
  interface RangeReader<T> {
    T read(InputStream range) throws IOException;
  }

  /// An object in a listing.
  record Entry(String key, long bytes) {}

  /// Stores an object durably, and answers with its key.
  ///
  /// @param content gives a new stream of the same `bytes` bytes for each attempt
  void put(String key, long bytes, Supplier<InputStream> content, Answer<String> then);

  /// Reads a range, as far as the object goes, and answers with what `reader` makes of it.
  <T> void get(String key, long position, long length, RangeReader<T> reader, Answer<T> then);

  /// Lists all objects below `folder`, which ends with a slash, in the order of their keys.
  void list(String folder, Answer<List<Entry>> then);

  /// Lists the folders directly below `folder`, each as a key prefix that ends with a slash.
  default void folders(String folder, Answer<List<String>> then) {
    list(
        folder,
        new Answer<>() {
          @Override
          public void onDone(List<Entry> found) {
            then.onDone(
                found.stream()
                    .map(entry ->
                        entry.key().substring(0, entry.key().indexOf('/', folder.length()) + 1))
                    .filter(prefix -> !prefix.isEmpty())
                    .distinct()
                    .toList());
          }

          @Override
          public void onFailed(IOException failure) {
            then.onFailed(failure);
          }
        });
  }

  /// Removes an object if there is one, and answers with its key.
  void delete(String key, Answer<String> then);

  /// Ends this node's threads and connections. The objects stay.
  default void close() {}
}

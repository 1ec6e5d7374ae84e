package io.millrace.cli.records;

import java.io.IOException;
import java.io.InputStream;

/// Where `produce` reads from. Its beginning can be looked at before anything is sent.
interface Input extends AutoCloseable {
  /// What is known of the input so far, from its start.
  InputStream preview() throws IOException;

  /// Whether [#preview] has all of it.
  boolean isWhole();

  /// The whole input, from its start.
  InputStream all() throws IOException;

  @Override
  void close() throws IOException;
}

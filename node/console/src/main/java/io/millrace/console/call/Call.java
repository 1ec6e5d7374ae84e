package io.millrace.console.call;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.client.CallFailure;
import java.io.IOException;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/// One call: what is asked, by whom, and the way back.
public interface Call {

  Visitor visitor();

  /// A parameter of the query, decoded; null where it is missing.
  @Nullable String parameter(String name);

  /// What a change brings along.
  ///
  /// @throws CallFailure where it is no JSON object
  JsonNode body() throws CallFailure;

  /// Answers with a value as JSON.
  void answer(Object value) throws IOException;

  /// Answers with one JSON object a line, for as long as it takes.
  Lines stream() throws IOException;

  /// Answers with a file that the browser saves, for as long as it takes.
  ///
  /// @param fileName what it is to be called; any text
  /// @param type its media type
  /// @return blocks while the browser takes nothing, and throws where it is gone
  OutputStream download(String fileName, String type) throws IOException;

  /// An answer that grows.
  interface Lines extends AutoCloseable {

    /// Sends a value. Blocks while the browser takes nothing.
    ///
    /// @throws IOException where the browser is gone: the work for it ends
    void line(Object value) throws IOException;

    /// Whether the browser still listens.
    boolean isOpen();

    @Override
    void close() throws IOException;
  }
}

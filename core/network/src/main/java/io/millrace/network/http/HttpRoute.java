package io.millrace.network.http;

import java.net.InetAddress;

/// Serves the requests for a path. Runs on the server's loop and must not block.
@FunctionalInterface
public interface HttpRoute {

  /// Decides on a request before its body is read.
  Decision admit(Head head, InetAddress client);

  /// The result of [#admit].
  sealed interface Decision {}

  /// The server sends the response and closes the connection.
  record Rejected(Answer response) implements Decision {}

  /// The server reads the body and calls the handler, or responds 413 if the body is too large.
  record Accepted(int maxBodyBytes, Handler handler) implements Decision {}

  /// Handles a complete request. It may respond later, from any thread.
  @FunctionalInterface
  interface Handler {
    void handle(byte[] body, Flow response);
  }
}

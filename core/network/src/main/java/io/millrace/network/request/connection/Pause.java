package io.millrace.network.request.connection;

/// Why nothing is read from a connection.
public enum Pause {
  /// A limit of connections is reached.
  NOT_ADMITTED,

  /// The node is not ready for requests of this listener.
  NOT_SERVING,

  /// The next request, or a response, needs memory that other connections hold.
  MEMORY,

  /// The client does not read its responses.
  UNREAD_RESPONSES,

  /// The client has used up its quota.
  THROTTLED,

  /// The next request starts when earlier ones are answered.
  UNANSWERED_REQUESTS,

  /// The loop is busy, and the connection waits for its turn.
  SCHEDULED,

  /// A request needs metadata that this broker will have in a moment.
  METADATA,

  /// A transaction's coordinator is asked before a batch is taken.
  COORDINATOR,

  /// A worker decompresses a batch before it is taken.
  DECOMPRESSION,
  /// A worker appends a batch to a slow disk.
  SLOW_DISK;

  /// Whether requests that wait for this reason are still handled after their client has
  /// disconnected. Otherwise records sent with `acks=0` would be lost.
  boolean outlastsClient() {
    return switch (this) {
      case THROTTLED,
          MEMORY,
          UNANSWERED_REQUESTS,
          SCHEDULED,
          METADATA,
          COORDINATOR,
          DECOMPRESSION,
          SLOW_DISK ->
          true;
      case NOT_ADMITTED, NOT_SERVING, UNREAD_RESPONSES -> false;
    };
  }
}

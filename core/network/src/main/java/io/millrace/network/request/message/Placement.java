package io.millrace.network.request.message;

/// Where a request is handled.
public enum Placement {
  /// On its connection's loop, at any size. Its size is small or limited, and a delay could end a
  /// session.
  IMMEDIATE,
  /// On its connection's loop, unless the request is large. The work is bounded by the size of the
  /// request, whatever the size of the node. Passing a request to a coordinator counts as bounded.
  INLINE,
  /// Like [#INLINE], but the handler uses the connection's state. So a large request returns to the
  /// connection's loop after it has been decoded.
  CONNECTION,
  /// On a request loop, in its application's turn. This is the default.
  QUEUED,
  /// Like [#QUEUED], but the work happens in a coordinator and grows with its state.
  COORDINATOR_SCAN,
  /// On a worker, because it may wait for a disk.
  BLOCKING,
  /// On one service loop per connection. Brokers pipeline these requests, and order matters.
  PIPELINED
}

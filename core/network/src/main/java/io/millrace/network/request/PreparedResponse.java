package io.millrace.network.request;

import org.apache.kafka.common.protocol.ApiMessage;

/// A response that holds most of its bytes as they are sent, so that a loop writes even a large one
/// in no time.
public interface PreparedResponse extends ApiMessage {
  /// The bytes that it shares with other responses, and that take no further heap while it waits.
  default int sharedBytes() {
    return 0;
  }
}

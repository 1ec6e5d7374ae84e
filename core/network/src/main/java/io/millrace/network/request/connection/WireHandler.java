package io.millrace.network.request.connection;

import io.millrace.network.request.wire.WireReader;

/// Answers one API straight from the receive buffer, for the two that carry the data (Produce and
/// Fetch). Everything that must outlive the call is copied by the handler: the bytes behind `body`
/// are overwritten as soon as it returns.
@FunctionalInterface
public interface WireHandler {

  /// Called on the connection's loop; must not block. Until it returns [Progress#DONE], the request
  /// stays in the receive buffer, where it may move, and no later request is read. By then it has
  /// enqueued exactly one [Answer], unless the request has no response (acks=0).
  ///
  /// @param body at the first byte behind the request header
  /// @throws MalformedRequestException when the bytes do not follow the protocol; nothing has been
  ///   enqueued then
  Progress handle(RequestChannel connection, WireHeader header, WireReader body);
}

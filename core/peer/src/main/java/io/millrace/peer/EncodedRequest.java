package io.millrace.peer;

import java.nio.ByteBuffer;

/// A request on the data path that encodes its own body, without Kafka's message classes. Both
/// methods are called in one step when the request is written, which may be later than the send.
public non-sealed interface EncodedRequest extends OutgoingRequest {

  int bodyBytes();

  void writeBody(ByteBuffer out);
}

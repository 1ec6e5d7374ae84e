package io.millrace.peer;

import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// Decodes the body of a response.
@FunctionalInterface
public interface ResponseReader {

  /// @param body is reused after the call, so the result must not refer to it
  /// @throws MalformedResponseException if it cannot be decoded
  ApiMessage read(short version, ByteBuffer body);

  static ResponseReader copying(ApiKeys api) {
    return (version, body) ->
        ResponseHandler.read(api, version, ByteBuffer.allocate(body.remaining()).put(body).flip());
  }
}

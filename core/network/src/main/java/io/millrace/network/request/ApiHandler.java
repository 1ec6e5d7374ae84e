package io.millrace.network.request;

import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.AbstractRequest;
import org.jspecify.annotations.Nullable;

/// Answers one API in every version that its node advertises.
///
/// @param <Q> the API's request body, a message class of Kafka's
@FunctionalInterface
public interface ApiHandler<Q extends ApiMessage> {

  /// Called on the connection's loop; must not wait. Answers through `out` exactly once, now or
  /// later. What it throws before answering is answered as [Responder#fail] would.
  ///
  /// @param body decoded; valid beyond this call unless the API's own documentation says otherwise
  void handle(Request request, Q body, Responder out);

  /// Decodes the body that `body` is at, as Kafka's class does where the API has no better way. On
  /// the thread that calls [#handle]. What it throws closes the connection.
  ///
  /// @param body on the heap, and of this request alone
  /// @return what has a `Q` as its data
  default AbstractRequest decode(ApiKeys api, short version, ByteBuffer body) {
    return AbstractRequest.parseRequest(api, version, new ByteBufferAccessor(body)).request;
  }

  /// Decodes and handles large requests, so that the loop goes on with its other connections. Null
  /// where this API is handled on the loop, whatever its size.
  default @Nullable Executor largeRequests(Request request) {
    return null;
  }
}

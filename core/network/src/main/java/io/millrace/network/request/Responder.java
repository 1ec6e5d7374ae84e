package io.millrace.network.request;

import org.apache.kafka.common.protocol.ApiMessage;

/// Where one request's answer goes. Either [#respond] or [#fail] is called, once, from any thread;
/// the connection sends answers in the order of its requests.
public interface Responder {

  /// Answers with `response`, which is encoded in the request's version and belongs to the
  /// connection from now on.
  void respond(ApiMessage response);

  /// Answers as the API reports a failure of the whole request (see [ErrorResponses]); where the
  /// API cannot express one, the connection is closed.
  void fail(Throwable cause);

  /// The request has its place in its coordinator's queue, so the connection's next request of the
  /// same API may start, and share its sync. A responder that reads the outcome ignores this.
  default void allowOverlap() {}

  /// Wraps work that the caller now queues for another thread, so that the metrics show its wait.
  default Runnable queued(Runnable work) {
    return work;
  }
}

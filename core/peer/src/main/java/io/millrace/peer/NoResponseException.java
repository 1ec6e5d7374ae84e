package io.millrace.peer;

import org.apache.kafka.common.errors.NetworkException;

/// A request of a [BrokerClient] got no response. Clients see it as NETWORK_EXCEPTION.

public final class NoResponseException extends NetworkException {
  private static final long serialVersionUID = 1L;

  private final transient PeerFailure failure;

  public NoResponseException(String target, PeerFailure failure) {
    super(target + " did not respond: " + failure.reason());
    this.failure = failure;
  }

  public PeerFailure failure() {
    return failure;
  }

  /// The reason for any failure of a request, for a message that already names the broker.
  public static String reason(Throwable failure) {
    return failure instanceof NoResponseException it ? it.failure.toString() : failure.toString();
  }
}

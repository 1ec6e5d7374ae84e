package io.millrace.replication.frame;

/// A [FrameRequest] breaks the protocol. Its stream must be closed.
public final class FrameProtocolException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  FrameProtocolException(String message) {
    super(message);
  }
}

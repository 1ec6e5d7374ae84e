package io.millrace.log.segment;

import java.io.IOException;

/// The result depends on a segment whose files are being restored. Clients get the retriable
/// KAFKA_STORAGE_ERROR, and the directory stays online.
public final class IncompleteSegmentException extends IOException {

  private static final long serialVersionUID = 1L;

  public IncompleteSegmentException(Segment segment) {
    super("The segment at offset " + segment.baseOffset() + " is incomplete");
  }
}

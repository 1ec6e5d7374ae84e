package io.millrace.tiering.store;

import java.io.IOException;

/// The store returned an object, but not the bytes that were written.
public final class DamagedObjectException extends IOException {

  /// Bytes may also be damaged in transit.
  public static final int READ_ATTEMPTS = 3;

  private static final long serialVersionUID = 1L;

  public DamagedObjectException(String message) {
    super(message);
  }
}

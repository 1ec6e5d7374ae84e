package io.millrace.tiering.store;

import java.io.IOException;

/// This cluster must not change a partition's objects.
public final class NotOwnerException extends IOException {

  private static final long serialVersionUID = 1L;

  public NotOwnerException(String message) {
    super(message);
  }
}

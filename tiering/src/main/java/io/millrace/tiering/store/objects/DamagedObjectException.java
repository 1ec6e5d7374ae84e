package io.millrace.tiering.store.objects;

import java.io.IOException;

/// The store returned an object, but not the bytes that were written.
final class DamagedObjectException extends IOException {

  private static final long serialVersionUID = 1L;

  DamagedObjectException(String message) {
    super(message);
  }
}

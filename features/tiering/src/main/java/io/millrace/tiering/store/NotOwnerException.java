package io.millrace.tiering.store;

import java.io.IOException;

/// This cluster must not change a partition's objects.
public final class NotOwnerException extends IOException {

  private static final long serialVersionUID = 1L;

  private final boolean takenOver;

  public NotOwnerException(String message) {
    this(message, false);
  }

  public NotOwnerException(String message, boolean takenOver) {
    super(message);
    this.takenOver = takenOver;
  }

  /// Whether the store has the owner record of a takeover. A takeover that is only inferred from
  /// manifests may have been a test with an earlier release.
  public boolean isTakenOver() {
    return takenOver;
  }
}

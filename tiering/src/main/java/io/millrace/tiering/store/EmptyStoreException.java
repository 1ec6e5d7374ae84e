package io.millrace.tiering.store;

import java.io.IOException;

/// A partition has remote records, but the store has none of its objects.
public final class EmptyStoreException extends IOException {

  private static final long serialVersionUID = 1L;

  public EmptyStoreException() {
    super(
        "all objects of the partition are missing from the store; check its mount and "
            + StoreSettings.STORE);
  }
}

package io.millrace.tiering.store;

import java.io.IOException;

/// The catalog lists remote records of a partition or its cluster, but the store has none.
public final class EmptyStoreException extends IOException {

  private static final long serialVersionUID = 1L;

  public EmptyStoreException() {
    super(
        "all objects of the partition are missing from the store; check its mount and "
            + StoreSettings.STORE);
  }
}

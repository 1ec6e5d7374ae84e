package io.millrace.console.change;

import io.millrace.admin.client.CallFailure;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/// A request that the cluster checks without applying it.
@FunctionalInterface
interface Validation {
  void run() throws CallFailure, InterruptedException;

  /// The cluster's error message; null if it accepts the request.
  static @Nullable String error(Validation request) throws InterruptedException {
    try {
      request.run();
      return null;
    } catch (CallFailure | ApiException e) {
      return e.getMessage();
    }
  }
}

package io.millrace.spi.management;

import java.util.concurrent.CompletionStage;

/// Runs a read, or plans a change.
@FunctionalInterface
public interface OperationHandler<Q, R> {

  /// Called on the `management` loop after authorization; must not block. An `ApiException`, thrown
  /// or in the result, is returned to the caller. Any other exception is a bug.
  CompletionStage<R> handle(OperationContext context, Q request);
}

package io.millrace.console.call;

import io.millrace.admin.client.CallFailure;
import java.io.IOException;

/// Answers one kind of call. On a thread of its own, which may block.
@FunctionalInterface
public interface CallHandler {

  /// Answers once, by [Call#answer] or [Call#stream].
  ///
  /// @throws CallFailure where the caller gets a status and a reason instead
  /// @throws IOException where the browser is gone
  void handle(Call call) throws CallFailure, IOException, InterruptedException;
}

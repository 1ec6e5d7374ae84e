package io.millrace.directories;

import io.millrace.log.hosted.LogDirectory;
import java.io.IOException;

/// Hears of directories that fail. Called on any thread, without locks held.
@FunctionalInterface
public interface LogDirectoryListener {

  /// All logs of the directory are gone from [LogDirectories].
  void onOffline(LogDirectory directory, IOException cause);

  /// The next start is told of the failure, or cannot be told: a process that ends sooner leaves a
  /// directory that looks as if nothing was lost. On a worker.
  default void onFailureNoted(LogDirectory directory, IOException cause) {}
}

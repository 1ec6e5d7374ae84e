package io.millrace.replication;

import io.millrace.log.hosted.HostedLog;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// Told once, on the metadata loop, when the logs are loaded and the first image is applied.
@FunctionalInterface
public interface LoadListener {
  /// @param failure null when all went well
  void onLoaded(@Nullable IOException failure);

  /// Starts the load, on the metadata loop.
  ///
  /// @param load takes whether the metadata was restored since this broker last ran
  default void beforeLoad(MetadataImage image, Consumer<Boolean> load) {
    load.accept(false);
  }

  /// Called before [#onLoaded], while nothing else uses the logs.
  default void onOpened(MetadataImage image, List<HostedLog> logs) {}
}

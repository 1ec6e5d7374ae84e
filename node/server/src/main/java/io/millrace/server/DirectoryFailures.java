package io.millrace.server;

import io.millrace.directories.LogDirectories;
import io.millrace.directories.LogDirectoryListener;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.EventLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What a failed log directory costs: its partitions, and the node where it was the last directory
/// or that of the metadata.
///
/// A node that must stop first takes away what would make its next start believe the directory. A
/// device that does not answer holds it back for a moment only.
final class DirectoryFailures implements LogDirectoryListener {

  private static final Logger LOG = LoggerFactory.getLogger(DirectoryFailures.class);
  private static final long PATIENCE_NANOS = 1_000_000_000L;

  private final Path metadataLogDir;
  private final EventLoop loop;
  private final Supplier<@Nullable LogDirectories> directories;
  private final Supplier<@Nullable BrokerAssembly> broker;
  private final BiConsumer<String, Throwable> onFault;
  private final AtomicBoolean ended = new AtomicBoolean();

  DirectoryFailures(
      Path metadataLogDir,
      EventLoop loop,
      Supplier<@Nullable LogDirectories> directories,
      Supplier<@Nullable BrokerAssembly> broker,
      BiConsumer<String, Throwable> onFault) {
    this.metadataLogDir = metadataLogDir;
    this.loop = loop;
    this.directories = directories;
    this.broker = broker;
    this.onFault = onFault;
  }

  @Override
  public void onOffline(LogDirectory directory, IOException cause) {
    LOG.error("log directory {} is offline", directory.path(), cause);
    BrokerAssembly brokerSide = broker.get();
    if (brokerSide != null) {
      brokerSide.onOffline(directory);
    }
    if (endsNode(directory)) {
      loop.schedule(PATIENCE_NANOS, () -> end(directory, cause));
    } else if (brokerSide != null) {
      brokerSide.directoryFailed(directory);
    }
  }

  @Override
  public void onFailureNoted(LogDirectory directory, IOException cause) {
    if (endsNode(directory)) {
      end(directory, cause);
    }
  }

  private boolean endsNode(LogDirectory directory) {
    LogDirectories all = directories.get();
    return directory.path().equals(metadataLogDir)
        || (all != null && all.directories().stream().noneMatch(LogDirectory::isOnline));
  }

  private void end(LogDirectory directory, IOException cause) {
    if (!ended.getAndSet(true)) {
      onFault.accept("Log directory " + directory.path() + " has failed", cause);
    }
  }
}

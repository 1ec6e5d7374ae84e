package io.millrace.cli.node;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.millrace.toolkit.process.Children;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.apache.kafka.common.utils.Utils;

/// A private directory in `java.io.tmpdir`, which is deleted by [#close] or when the JVM shuts
/// down. If the process is killed, a later one with the same prefix deletes it.
record TemporaryDirectory(Path path) implements AutoCloseable {
  /// Far longer than any of these directories is used.
  private static final Duration ABANDONED_AFTER = Duration.ofHours(1);

  static TemporaryDirectory create(String prefix) throws IOException {
    Path path = Children.deleteOnExit(Files.createTempDirectory(prefix));
    try (DirectoryStream<Path> siblings =
        Files.newDirectoryStream(path.getParent(), prefix + "*")) {
      for (Path sibling : siblings) {
        if (isAbandoned(sibling, path)) {
          tryDelete(sibling);
        }
      }
    }
    return new TemporaryDirectory(path);
  }

  private static boolean isAbandoned(Path sibling, Path own) {
    try {
      Instant modified = Files.getLastModifiedTime(sibling, NOFOLLOW_LINKS).toInstant();
      return Files.isDirectory(sibling, NOFOLLOW_LINKS)
          && Files.getOwner(sibling, NOFOLLOW_LINKS).equals(Files.getOwner(own))
          && modified.isBefore(Instant.now().minus(ABANDONED_AFTER));
    } catch (IOException _) {
      return false; // Its process has just deleted it.
    }
  }

  private static void tryDelete(Path directory) {
    try {
      Utils.delete(directory.toFile());
    } catch (IOException _) {
      // A later process tries again.
    }
  }

  @Override
  public void close() throws IOException {
    Utils.delete(path.toFile());
  }
}

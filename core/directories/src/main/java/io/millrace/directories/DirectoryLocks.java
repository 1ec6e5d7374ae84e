package io.millrace.directories;

import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.Disk;
import io.millrace.runtime.FileLimitException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The node's log directories, and the file locks of the usable ones.
record DirectoryLocks(List<LogDirectory> directories, List<AutoCloseable> locks) {

  private static final Logger LOG =
      LoggerFactory.getLogger("io.millrace.log.directory.LogDirectories");

  static DirectoryLocks acquire(Disk disk, List<Path> paths) throws IOException {
    List<LogDirectory> directories = new ArrayList<>();
    List<AutoCloseable> locks = new ArrayList<>();
    List<Path> usable = new ArrayList<>();
    IOException last = null;
    for (Path path : paths) {
      LogDirectory directory;
      try {
        directory = new LogDirectory(path, readId(disk, path));
        usable.add(path);
      } catch (FileLimitException e) {
        throw e;
      } catch (IOException e) {
        LOG.error("log directory {} cannot be used", path, e);
        last = e;
        directory = new LogDirectory(path, Uuid.ZERO_UUID);
        directory.takeOffline();
      }
      directories.add(directory);
    }
    if (usable.isEmpty()) {
      throw new IOException("no usable directory in log.dirs " + paths, last);
    }
    var acquired = new DirectoryLocks(List.copyOf(directories), locks);
    try {
      for (Path path : usable) {
        locks.add(disk.lock(path.resolve(".lock")));
      }
    } catch (IOException e) {
      acquired.release();
      throw e;
    }
    return acquired;
  }

  void release() {
    for (AutoCloseable lock : locks) {
      try {
        lock.close();
      } catch (Exception e) {
        LOG.warn("cannot release a directory lock", e);
      }
    }
    locks.clear();
  }

  /// `directory.id`; zero where an older Kafka formatted the directory without one.
  private static Uuid readId(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve("meta.properties");
    if (!disk.exists(file)) {
      throw new IOException(file + " is missing: the directory is not formatted");
    }
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(new String(disk.read(file), StandardCharsets.UTF_8)));
      String id = properties.getProperty("directory.id");
      return id == null ? Uuid.ZERO_UUID : Uuid.fromString(id);
    } catch (IllegalArgumentException e) {
      throw new IOException(file + " cannot be read: " + e.getMessage(), e);
    }
  }
}

package io.millrace.server.metrics.source;

import io.millrace.log.directory.LogDirectories;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.Disk;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// How much room the log directories have. Asks the file system.
public final class DiskFigures implements MetricSource {

  private static final Logger LOG = LoggerFactory.getLogger(DiskFigures.class);

  /// Less than this counts as full: one batch may not fit any more.
  private static final long FULL_BYTES = 16 << 20;

  private final LogDirectories directories;
  private final Disk disk;

  public DiskFigures(LogDirectories directories, Disk disk) {
    this.directories = directories;
    this.disk = disk;
  }

  /// @param freeBytes for this process, of the directory's volume
  private record Room(String path, long freeBytes, long totalBytes) {}

  @Override
  public void write(MetricSink out) {
    List<Room> rooms = new ArrayList<>();
    for (LogDirectory directory : directories.directories()) {
      String path = directory.path().toString();
      if (directory.isOnline()) {
        try {
          rooms.add(
              new Room(
                  path, disk.usableBytes(directory.path()), disk.totalBytes(directory.path())));
        } catch (IOException e) {
          LOG.debug("no figures of {}", path, e);
        }
      }
    }
    ofEach(
        out,
        "millrace_log_directory_online",
        "Whether a directory of log.dirs is in use.",
        directory -> directory.isOnline() ? 1 : 0);
    ofEach(
        out,
        "millrace_log_directory_backlog_bytes",
        "Bytes of busy partitions that its disk has not taken yet.",
        directory -> directories.backlog(directory).bytes());
    ofEach(
        out,
        "millrace_log_directory_behind",
        "Whether its disk is so far behind that the busiest partitions are slowed down.",
        directory -> directories.backlog(directory).isBraking() ? 1 : 0);
    out.family("millrace_log_directory_free_bytes", Kind.GAUGE, "Bytes that its volume has left.");
    rooms.forEach(room -> out.sample(room.freeBytes(), "directory", room.path()));
    out.family("millrace_log_directory_total_bytes", Kind.GAUGE, "Bytes of its volume.");
    rooms.forEach(room -> out.sample(room.totalBytes(), "directory", room.path()));
    out.family(
        "millrace_log_directory_full",
        Kind.GAUGE,
        "Whether its volume takes no more records: readers are served, writers are refused.");
    rooms.forEach(
        room -> out.sample(room.freeBytes() < FULL_BYTES ? 1 : 0, "directory", room.path()));
  }

  private void ofEach(
      MetricSink out, String name, String help, ToLongFunction<LogDirectory> figure) {
    out.family(name, Kind.GAUGE, help);
    for (LogDirectory directory : directories.directories()) {
      out.sample(figure.applyAsLong(directory), "directory", directory.path().toString());
    }
  }
}

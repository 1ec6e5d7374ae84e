package io.millrace.server.metrics.source;

import io.millrace.log.budget.DirectorySpace;
import io.millrace.log.directory.LogDirectories;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/// How much room the log directories have. Reads cached measurements.
public final class DiskFigures implements MetricSource {

  private final LogDirectories directories;

  public DiskFigures(LogDirectories directories) {
    this.directories = directories;
  }

  /// @param freeBytes for this process, of the directory's volume
  private record Room(String path, long freeBytes, long totalBytes, boolean full) {}

  @Override
  public void write(MetricSink out) {
    List<Room> rooms = new ArrayList<>();
    for (LogDirectory directory : directories.directories()) {
      String path = directory.path().toString();
      DirectorySpace space = directories.space(directory);
      if (directory.isOnline() && space.totalBytes() >= 0) {
        rooms.add(
            new Room(
                path,
                space.freeBytes(),
                space.totalBytes(),
                space.isFull() || space.freeBytes() == 0));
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
    rooms.forEach(room -> out.sample(room.full() ? 1 : 0, "directory", room.path()));
  }

  private void ofEach(
      MetricSink out, String name, String help, ToLongFunction<LogDirectory> figure) {
    out.family(name, Kind.GAUGE, help);
    for (LogDirectory directory : directories.directories()) {
      out.sample(figure.applyAsLong(directory), "directory", directory.path().toString());
    }
  }
}

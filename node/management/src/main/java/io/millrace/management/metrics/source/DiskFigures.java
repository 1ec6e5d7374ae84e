package io.millrace.management.metrics.source;

import io.millrace.directories.LogDirectories;
import io.millrace.log.budget.DirectorySpace;
import io.millrace.log.hosted.LogDirectory;
import io.millrace.runtime.metrics.MetricSink;
import io.millrace.runtime.metrics.MetricSink.Kind;
import io.millrace.runtime.metrics.MetricSource;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/// How much room the log directories have. Reads cached measurements.
public record DiskFigures(LogDirectories directories) implements MetricSource {

  /// @param freeBytes for this process, of the directory's volume
  private record Room(String path, long freeBytes, long totalBytes, boolean full) {}

  @Override
  public void write(MetricSink out) {
    List<Room> rooms = new ArrayList<>();
    for (LogDirectory directory : directories.directories()) {
      String path = directory.path().toString();
      DirectorySpace space = directories.of(directory).space();
      if (directory.isOnline() && space.totalBytes() >= 0) {
        rooms.add(
            new Room(
                path,
                space.freeBytes(),
                space.totalBytes(),
                space.isFull() || space.freeBytes() == 0));
      }
    }
    out.single(
        "kafka_log_logmanager_offlinelogdirectorycount",
        Kind.GAUGE,
        "Log directories that are offline.",
        directories.directories().stream().filter(directory -> !directory.isOnline()).count());
    ofEach(
        out,
        "millrace_log_directory_online",
        "1 if the log directory is online.",
        directory -> directory.isOnline() ? 1 : 0);
    ofEach(
        out,
        "millrace_log_directory_backlog_bytes",
        "Bytes of busy partitions that are not yet written back to disk.",
        directory -> directories.of(directory).backlog().bytes());
    ofEach(
        out,
        "millrace_log_directory_behind",
        "1 if the write backlog causes the busiest partitions to be throttled.",
        directory -> directories.of(directory).backlog().isBraking() ? 1 : 0);
    out.family("millrace_log_directory_free_bytes", Kind.GAUGE, "Free space on the volume.");
    rooms.forEach(room -> out.sample(room.freeBytes(), "directory", room.path()));
    out.family("millrace_log_directory_total_bytes", Kind.GAUGE, "Size of the volume.");
    rooms.forEach(room -> out.sample(room.totalBytes(), "directory", room.path()));
    out.family(
        "millrace_log_directory_full",
        Kind.GAUGE,
        "1 if writes are refused because the volume is full. Reads continue.");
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

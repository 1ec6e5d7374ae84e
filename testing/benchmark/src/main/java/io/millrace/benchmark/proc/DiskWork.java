package io.millrace.benchmark.proc;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// What brokers have asked of their disk. A figure that is not known is NaN.
///
/// @param syncs calls of `fsync`, `fdatasync` and `syncfs`, as `faulty-disk.c` counts them
/// @param bytes that the device has been given, by any process. A process's own `write_bytes` would
///   count a whole large folio for each small write.
public record DiskWork(double syncs, double bytes) {
  /// The environment variable that names the folder with each process's count of syncs.
  public static final String SYNC_COUNTS = "DISK_SYNC_COUNTS";

  private static final int SECTOR_BYTES = 512;
  private static final int WRITTEN_SECTORS_FIELD = 6;

  /// Of the device with the first process's working directory, since the machine's start.
  static double deviceBytes(List<Long> pids) {
    if (pids.isEmpty()) {
      return Double.NaN;
    }
    try {
      long id = (long) Files.getAttribute(Path.of("/proc/" + pids.getFirst() + "/cwd"), "unix:dev");
      long major = (id >> 8) & 0xfff;
      long minor = (id & 0xff) | ((id >> 12) & 0xfff00);
      String stat = Files.readString(Path.of("/sys/dev/block/" + major + ":" + minor + "/stat"));
      return SECTOR_BYTES
          * Double.parseDouble(stat.strip().split("\\s+", -1)[WRITTEN_SECTORS_FIELD]);
    } catch (IOException _) {
      return Double.NaN;
    }
  }

  /// Since the start of the process.
  static double syncsOf(long pid) {
    try {
      String environment =
          Files.readString(Path.of("/proc/" + pid + "/environ"), StandardCharsets.ISO_8859_1);
      var variable =
          Stream.of(environment.split("\0", -1))
              .filter(it -> it.startsWith(SYNC_COUNTS + "="))
              .findFirst();
      if (variable.isEmpty()) {
        return Double.NaN;
      }
      Path file = Path.of(variable.get().substring(SYNC_COUNTS.length() + 1), Long.toString(pid));
      return (double)
          ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder()).getLong();
    } catch (IOException _) {
      return Double.NaN;
    }
  }
}

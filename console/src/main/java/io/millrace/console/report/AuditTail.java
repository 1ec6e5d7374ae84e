package io.millrace.console.report;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;

/// The changes at the end of a broker's audit file.
///
/// @param position where the next read goes on
/// @param changes lines of the file, the oldest first
public record AuditTail(long position, List<String> changes) {

  private static final int MOST_BYTES = 1 << 20;

  /// Reads whole lines from a position on, of the last MiB at most. A file that ends before the
  /// position has been replaced, and is read from its start.
  static AuditTail read(String file, long position) {
    try (RandomAccessFile in = new RandomAccessFile(file, "r")) {
      long length = in.length();
      long from = Math.max(position > length ? 0 : position, length - MOST_BYTES);
      byte[] bytes = new byte[(int) (length - from)];
      in.seek(from);
      in.readFully(bytes);
      int whole = bytes.length;
      while (whole > 0 && bytes[whole - 1] != '\n') {
        whole--;
      }
      return new AuditTail(
          from + whole,
          new String(bytes, 0, whole, StandardCharsets.UTF_8)
              .lines()
              .filter(line -> line.contains("\"event\":\"change\""))
              .toList());
    } catch (IOException _) {
      // Nothing has happened yet, or the file is just being replaced.
      return new AuditTail(position, List.of());
    }
  }

  List<String> lines() {
    return Stream.concat(Stream.of(String.valueOf(position)), changes.stream()).toList();
  }

  static AuditTail parse(List<String> lines) {
    return new AuditTail(new Words(lines.getFirst()).number(), lines.subList(1, lines.size()));
  }
}

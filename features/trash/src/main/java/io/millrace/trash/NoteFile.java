package io.millrace.trash;

import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.apache.kafka.common.utils.Utils;

/// A text file with one map per line: `CRC key=value&key=value`, URL-encoded. Readers skip lines
/// with a wrong CRC-32C, so an append needs no sync to be atomic.
public final class NoteFile {
  private NoteFile() {}

  public static String encode(Map<?, ?> fields) {
    return fields.entrySet().stream()
        .map(field -> escape(field.getKey()) + "=" + escape(field.getValue()))
        .sorted()
        .collect(Collectors.joining("&"));
  }

  private static String escape(Object value) {
    return URLEncoder.encode(value.toString(), StandardCharsets.UTF_8);
  }

  public static SortedMap<String, String> decode(String text) {
    SortedMap<String, String> fields = new TreeMap<>();
    for (String field : text.split("&", -1)) {
      String[] parts = field.split("=", 2);
      if (parts.length == 2) {
        fields.put(
            URLDecoder.decode(parts[0], StandardCharsets.UTF_8),
            URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
      }
    }
    return fields;
  }

  /// One line of a file.
  public record Line(Map<String, String> fields) {
    public String text(String key) {
      return fields.getOrDefault(key, "");
    }

    public long number(String key) {
      return Long.parseLong(fields.getOrDefault(key, "0"));
    }

    public boolean flag(String key) {
      return Boolean.parseBoolean(text(key));
    }

    public SortedMap<String, String> map(String key) {
      return decode(text(key));
    }
  }

  /// Each line begins with a line feed, which also ends a torn line before it.
  public static byte[] content(List<? extends Map<String, ?>> lines) {
    return Utils.utf8(
        lines.stream()
            .map(NoteFile::encode)
            .map(line -> "\n" + checksum(line) + " " + line)
            .collect(Collectors.joining()));
  }

  private static String checksum(String line) {
    CRC32C crc = new CRC32C();
    crc.update(Utils.utf8(line));
    return Long.toHexString(crc.getValue());
  }

  /// Empty if the file does not exist.
  public static List<Line> read(Disk disk, Path file) throws IOException {
    if (!disk.exists(file)) {
      return List.of();
    }
    return Utils.utf8(disk.read(file))
        .lines()
        .map(line -> line.split(" ", 2))
        .filter(parts -> parts.length == 2 && parts[0].equals(checksum(parts[1])))
        .map(parts -> new Line(decode(parts[1])))
        .toList();
  }

  static void append(Disk disk, Path path, Map<String, ?> line) throws IOException {
    DiskFile file = disk.open(path);
    try {
      file.write(ByteBuffer.wrap(content(List.of(line))), file.size());
    } finally {
      file.release();
    }
  }
}

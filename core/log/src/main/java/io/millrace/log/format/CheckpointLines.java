package io.millrace.log.format;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;

/// The text form of Kafka's checkpoint files: a line with the version (0), one with the number of
/// entries, one for each entry with its fields separated by spaces.
///
/// Kafka's have no checksum, and a number with a flipped bit is often another number. Here the
/// CRC-32C of all before it follows the last entry, a tab for each bit that is set and a space for
/// each that is not, highest first: Kafka's readers skip white space there. A file without it was
/// written by Kafka, and is believed.
public final class CheckpointLines {

  private static final String VERSION = "0";
  private static final int USUAL_LINE_LENGTH = 32;

  private CheckpointLines() {}

  public static byte[] write(List<String> entries) {
    return write(entries, StringBuilder::append);
  }

  /// Makes no string for an entry: a node may write 100,000 of them every five seconds.
  ///
  /// @param fields appends those of an entry
  static <T> byte[] write(Collection<T> entries, BiConsumer<StringBuilder, T> fields) {
    StringBuilder text = new StringBuilder(USUAL_LINE_LENGTH * (1 + entries.size()));
    text.append(VERSION).append('\n').append(entries.size());
    for (T entry : entries) {
      fields.accept(text.append('\n'), entry);
    }
    byte[] unsealed = text.toString().getBytes(StandardCharsets.UTF_8);
    String end = (entries.isEmpty() ? "" : checksum(unsealed, unsealed.length)) + '\n';
    return ByteBuffer.allocate(unsealed.length + end.length())
        .put(unsealed)
        .put(end.getBytes(StandardCharsets.UTF_8))
        .array();
  }

  /// The fields of every entry, each of `fields` parts.
  public static List<String[]> read(Path file, byte[] content, int fields)
      throws MalformedFileException {
    String text = new String(content, StandardCharsets.UTF_8);
    int end = content.length;
    while (end > 0 && content[end - 1] <= ' ') {
      end--;
    }
    String behind = new String(content, end, content.length - end, StandardCharsets.UTF_8);
    if (behind.length() > 1 && !behind.equals(checksum(content, end) + '\n')) {
      throw new MalformedFileException(file, "has a checksum mismatch");
    }
    List<String> lines = text.lines().toList();
    if (lines.isEmpty()) {
      return List.of();
    }
    if (!lines.get(0).trim().equals(VERSION)) {
      throw new MalformedFileException(file, "unknown version " + shown(lines.get(0)));
    }
    if (lines.size() < 2 || !lines.get(1).trim().equals(Integer.toString(lines.size() - 2))) {
      throw new MalformedFileException(file, "does not have the number of entries it claims");
    }
    List<String[]> entries = new ArrayList<>(lines.size() - 2);
    for (String line : lines.subList(2, lines.size())) {
      String[] parts = fields(line);
      if (parts.length != fields) {
        throw new MalformedFileException(file, "malformed line " + shown(line));
      }
      entries.add(parts);
    }
    return entries;
  }

  /// Avoids patterns where it can: a start reads some files of each partition.
  private static String[] fields(String line) {
    String bare = line.trim();
    return bare.contains("  ") || bare.contains("\t") ? bare.split("\\s+") : bare.split(" ");
  }

  private static String checksum(byte[] content, int end) {
    CRC32C crc = new CRC32C();
    crc.update(content, 0, end);
    int value = (int) crc.getValue();
    StringBuilder bits = new StringBuilder(Integer.SIZE);
    for (int bit = Integer.SIZE - 1; bit >= 0; bit--) {
      bits.append((value >>> bit & 1) == 1 ? '\t' : ' ');
    }
    return bits.toString();
  }

  /// A number of an entry.
  public static long number(Path file, String field) throws MalformedFileException {
    try {
      return Long.parseLong(field);
    } catch (NumberFormatException e) {
      throw new MalformedFileException(file, "not a number: " + shown(field));
    }
  }

  private static String shown(String line) {
    return line.length() > 80 ? line.substring(0, 80) + "…" : line;
  }
}

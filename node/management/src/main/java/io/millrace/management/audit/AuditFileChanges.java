package io.millrace.management.audit;

import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// The newest change events of one audit file. Each line is scanned once. Not thread-safe.
final class AuditFileChanges {
  static final int MAX_CHARACTERS = 1 << 20;
  private static final int BUFFER_BYTES = 1 << 20;
  private static final String CHANGE = "\"event\":\"change\"";

  /// @param position of its first byte
  record Line(long position, String text) {}

  private final Deque<Line> lines = new ArrayDeque<>();
  private int characters;
  private long scanned;
  private long droppedPosition = -1;

  /// Scans the complete lines that were appended since the last call.
  void update(DiskFile file) throws IOException {
    for (long size = file.size(); scanned < size; ) {
      byte[] bytes = new byte[(int) Math.min(BUFFER_BYTES, size - scanned)];
      int read = Math.max(0, file.read(ByteBuffer.wrap(bytes), scanned));
      int start = 0;
      for (int end = 0; end < read; end++) {
        if (bytes[end] == '\n') {
          add(
              new Line(
                  scanned + start, new String(bytes, start, end - start, StandardCharsets.UTF_8)));
          start = end + 1;
        }
      }
      if (start == 0 && read < BUFFER_BYTES) {
        return;
      }
      // No event is as long as the buffer.
      scanned += start == 0 ? read : start;
    }
  }

  private void add(Line line) {
    if (line.text.startsWith("{") && line.text.contains(CHANGE)) {
      lines.add(line);
      characters += line.text.length();
      while (characters > MAX_CHARACTERS) {
        droppedPosition = lines.getFirst().position;
        characters -= lines.removeFirst().text.length();
      }
    }
  }

  /// The position after the last complete line.
  long scanned() {
    return scanned;
  }

  /// The changes from a position on, the newest first.
  List<String> since(long position) {
    return lines.reversed().stream()
        .takeWhile(it -> it.position >= position)
        .map(Line::text)
        .toList();
  }

  boolean hasDroppedSince(long position) {
    return droppedPosition >= position;
  }
}

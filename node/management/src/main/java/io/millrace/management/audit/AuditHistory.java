package io.millrace.management.audit;

import io.millrace.admin.report.AuditTail;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Reads the change events of an audit file and its rotated predecessors. Blocks; not thread-safe.
///
/// Rotation renames files, so a hash of its first line identifies a file. A position holds that
/// hash above the position within the file, and fits the 53 bits of a JSON number.
public final class AuditHistory {
  private static final int POSITION_BITS = 36;
  private static final int IDS = (1 << 17) - 1;
  private static final int FIRST_LINE_BYTES = 512;

  private final Disk disk;
  private final String file;
  private Map<String, AuditFileChanges> byFirstLine = Map.of();

  /// @param file empty if there is none
  public AuditHistory(Disk disk, String file) {
    this.disk = disk;
    this.file = file;
  }

  /// @param position from an earlier result; 0 for all changes
  public AuditTail read(long position) throws IOException {
    Map<String, AuditFileChanges> seen = new HashMap<>();
    List<String> newestFirst = new ArrayList<>();
    long next = position;
    long characters = 0;
    boolean truncated = false;
    boolean done = false;
    for (int age = 0; !file.isEmpty() && (age == 0 || disk.exists(path(age))); age++) {
      if (!disk.exists(path(age))) {
        continue;
      }
      DiskFile in = disk.openForRead(path(age));
      try {
        String firstLine = firstLine(in);
        if (firstLine.isEmpty() || seen.containsKey(firstLine)) {
          continue;
        }
        AuditFileChanges changes = byFirstLine.get(firstLine);
        if (changes == null || changes.scanned() > in.size()) {
          changes = new AuditFileChanges();
        }
        seen.put(firstLine, changes);
        if (done || truncated) {
          continue;
        }
        changes.update(in);
        long base = (1L + Math.floorMod(firstLine.hashCode(), IDS)) << POSITION_BITS;
        next = seen.size() == 1 ? base + changes.scanned() : next;
        done = position >= base && position <= base + changes.scanned();
        long from = done ? position - base : 0;
        for (String line : changes.since(from)) {
          characters += line.length();
          if (characters <= AuditFileChanges.MAX_CHARACTERS) {
            newestFirst.add(line);
          }
        }
        truncated = characters > AuditFileChanges.MAX_CHARACTERS || changes.hasDroppedSince(from);
      } finally {
        in.release();
      }
    }
    byFirstLine = seen;
    return new AuditTail(next, List.copyOf(newestFirst.reversed()), truncated);
  }

  private Path path(int age) {
    return Path.of(age == 0 ? file : file + "." + age);
  }

  /// Its beginning, which has the time. Empty while it is incomplete.
  private static String firstLine(DiskFile in) throws IOException {
    byte[] bytes = new byte[FIRST_LINE_BYTES];
    String text =
        new String(
            bytes, 0, Math.max(0, in.read(ByteBuffer.wrap(bytes), 0)), StandardCharsets.ISO_8859_1);
    return text.length() == FIRST_LINE_BYTES
        ? text.split("(?<=\n)", 2)[0]
        : text.substring(0, text.indexOf('\n') + 1);
  }
}

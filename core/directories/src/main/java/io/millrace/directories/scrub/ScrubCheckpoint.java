package io.millrace.directories.scrub;

import io.millrace.runtime.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The position of a directory's scrub. A pass takes the logs in the order of their folder names.
///
/// The file has one line: the version 0 and these components, separated by spaces.
///
/// @param startedMs the start of the current or last pass
/// @param completedMs the end of the last complete pass, or -1
/// @param requested whether an operator started the pass
/// @param segment the base offset at which to resume; -1 between passes
/// @param folder the log in progress; empty before the first
record ScrubCheckpoint(
    long startedMs, long completedMs, boolean requested, long segment, String folder) {
  static final ScrubCheckpoint NONE = new ScrubCheckpoint(-1, -1, false, -1, "");

  private static final String NAME = ".millrace_scrub";
  private static final Pattern LINE =
      Pattern.compile("0 (\\d{1,18}) (-1|\\d{1,18}) (true|false) (-1|\\d{1,18}) (\\S*)\n");

  /// [#NONE] if the file is missing or malformed.
  static ScrubCheckpoint read(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(NAME);
    Matcher line =
        LINE.matcher(disk.exists(file) ? new String(disk.read(file), StandardCharsets.UTF_8) : "");
    return line.matches()
        ? new ScrubCheckpoint(
            Long.parseLong(line.group(1)),
            Long.parseLong(line.group(2)),
            Boolean.parseBoolean(line.group(3)),
            Long.parseLong(line.group(4)),
            line.group(5))
        : NONE;
  }

  void write(Disk disk, Path directory) throws IOException {
    String line =
        "0 "
            + startedMs
            + " "
            + completedMs
            + " "
            + requested
            + " "
            + segment
            + " "
            + folder
            + "\n";
    disk.replace(directory.resolve(NAME), line.getBytes(StandardCharsets.UTF_8));
  }

  boolean isRunning() {
    return segment >= 0;
  }

  ScrubCheckpoint toStarted(long nowMs, boolean byOperator) {
    return new ScrubCheckpoint(nowMs, completedMs, byOperator, 0, "");
  }

  ScrubCheckpoint at(String log, long baseOffset) {
    return new ScrubCheckpoint(startedMs, completedMs, requested, baseOffset, log);
  }

  ScrubCheckpoint toCompleted(long nowMs) {
    return new ScrubCheckpoint(startedMs, nowMs, false, -1, "");
  }
}

package io.millrace.connect.cdc;

import io.millrace.toolkit.TerminalText;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds the tables that an incremental snapshot has skipped. Debezium writes the cause only to the
/// worker's log, which is a known file only for a background worker.
public record SkippedTables(Path log, long position) {
  private static final Pattern ERROR =
      Pattern.compile(
          "\\[([^|\\[]+)\\|task-0] .*?(?:Snapshotting of|executing incremental snapshot for|read maximum key for) table '?(.+?)(?: failed\\.|', skipping| \\(io\\.debezium)");

  /// Ignores what the log has now.
  public static SkippedTables watch(Path log) {
    return new SkippedTables(log, log.toFile().length());
  }

  /// One message per table.
  public List<String> read(String connector) throws IOException {
    List<String> messages = new ArrayList<>();
    if (log.toFile().length() <= position) {
      return messages;
    }
    try (InputStream in = Files.newInputStream(log)) {
      in.skipNBytes(position);
      var lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        Matcher error = ERROR.matcher(line);
        if (error.find() && error.group(1).equals(connector)) {
          String cause = Objects.requireNonNullElse(lines.readLine(), "see " + log);
          messages.add(
              TerminalText.oneLine("Debezium could not read " + error.group(2) + ": " + cause));
        }
      }
    }
    return messages;
  }
}

package io.millrace.cli.tier;

import io.millrace.admin.recovery.Backup;
import io.millrace.admin.recovery.BackupContents;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.TerminalText;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Collectors;

/// Prints backups.
final class BackupOutput {
  private BackupOutput() {}

  static void print(Console console, Backup backup) {
    console.line(
        TerminalText.oneLine(
            "backup of cluster "
                + backup.clusterId()
                + " at "
                + Instant.ofEpochMilli(backup.createdMs())));
    console.line("  has: " + counts(backup.contents()));
    backup.lacks().forEach(part -> console.line("  lacks: " + TerminalText.oneLine(part)));
  }

  static String counts(BackupContents contents) {
    return contents.byKind().entrySet().stream()
        .map(kind -> kind.getKey() + " " + kind.getValue().size())
        .collect(Collectors.joining("  "));
  }

  static Map<String, Object> json(Backup backup) {
    Map<String, Object> json =
        Json.object(
            "id",
            backup.id(),
            "cluster_id",
            backup.clusterId(),
            "created_ms",
            backup.createdMs(),
            "lacks",
            backup.lacks());
    backup.contents().byKind().forEach((kind, items) -> json.put(kind, items.size()));
    return json;
  }
}

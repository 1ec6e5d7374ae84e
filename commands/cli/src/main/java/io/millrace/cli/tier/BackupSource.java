package io.millrace.cli.tier;

import io.millrace.admin.recovery.Backup;
import io.millrace.tiering.store.objects.BackupObjects;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.input.TextInput;
import io.millrace.toolkit.tier.OpenStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Selects the backup that a command reads.
final class BackupSource {
  private static final long MAX_FILE_BYTES = 256 << 20;

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "A backup file (default: a backup in the store).")
  @Nullable Path file;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description = "A backup in the store (default: the latest).")
  @Nullable String id;

  void check(StoreOptions store) {
    if (file != null && id != null) {
      throw CommandFailure.usage("--file and --id exclude each other", "give one of them");
    }
    if (file == null && !store.namesStore()) {
      throw CommandFailure.usage(
          "no backup is named", "give --file, --store, or -c with a file that sets tier.store");
    }
  }

  /// @param store null only with `--file`
  /// @param choice selects from the store's ids, which are sorted by time
  Backup read(@Nullable OpenStore store, Function<List<String>, String> choice) {
    if (file != null) {
      return read(file);
    }
    BackupObjects backups = Objects.requireNonNull(store).backups();
    List<String> ids = OpenStore.await(backups.ids());
    if (ids.isEmpty()) {
      throw CommandFailure.failed(
          "the store has no backup", "`millrace tier restore` restores tiered topics without one");
    }
    String selected = id == null ? choice.apply(ids) : id;
    String remedy = "select a backup with --id: " + String.join(", ", ids.reversed());
    if (!ids.contains(selected)) {
      throw CommandFailure.failed("the store has no backup " + selected, remedy);
    }
    try {
      return Backup.decode(OpenStore.await(backups.read(selected)));
    } catch (IOException | CommandFailure e) {
      throw new CommandFailure(
          ExitCode.FAILED, "backup " + selected + ": " + e.getMessage(), remedy, e);
    }
  }

  static Backup read(Path file) {
    try {
      if (Files.size(file) > MAX_FILE_BYTES) {
        throw new IOException("a backup is limited to 256 MiB");
      }
      return Backup.decode(Utils.utf8(Files.readAllBytes(file)));
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, file + ": " + TextInput.reason(e), "", e);
    }
  }

  /// The latest backup of the lost cluster. The target's own backups count only if there are no
  /// others.
  static String latestForRestore(List<String> ids, String targetIncarnation) {
    Map<String, String> latest = new TreeMap<>();
    ids.forEach(each -> latest.put(Backup.incarnationOf(each), each));
    if (latest.size() > 1) {
      latest.remove(targetIncarnation);
    }
    if (latest.size() > 1) {
      throw CommandFailure.failed(
          "the store has backups of several clusters",
          "select one with --id: " + String.join(", ", new TreeSet<>(latest.values())));
    }
    return latest.values().iterator().next();
  }
}

package io.millrace.cli.init;

import io.millrace.tiering.backup.BackupSettings;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.toolkit.OwnerFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The keys with which a cluster's brokers encrypt the users in a backup. A directory from before
/// release 0.9 has none until its owner adds the file.
record BackupKey(Path directory) {
  static final String FILE = "backup.keys";

  private static final int KEY_BYTES = 32;

  /// Whether a broker's settings already name a key.
  static boolean isSetIn(Map<String, String> settings) {
    return settings.containsKey(BackupSettings.KEY_FILE)
        || (settings.containsKey(StoreSettings.STORE)
            && settings.containsKey(StoreSettings.KEY_FILE));
  }

  boolean exists() {
    return Files.exists(directory.resolve(FILE));
  }

  void create() throws IOException {
    byte[] key = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(key);
    OwnerFile.write(directory.resolve(FILE), Base64.getEncoder().encodeToString(key) + "\n");
  }

  /// Keeps the keys that only the copy has, since a backup may need them.
  ///
  /// @return whether the copy has changed
  boolean copyTo(BackupKey copy) throws IOException {
    Path target = copy.directory.resolve(FILE);
    List<String> before = copy.exists() ? Files.readAllLines(target) : List.of();
    Set<String> lines = new LinkedHashSet<>(Files.readAllLines(directory.resolve(FILE)));
    lines.addAll(before);
    boolean changes = !List.copyOf(lines).equals(before);
    if (changes) {
      OwnerFile.write(target, String.join("\n", lines) + "\n");
    }
    return changes;
  }
}

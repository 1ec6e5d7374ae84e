package io.millrace.tiering.backup;

import io.millrace.runtime.Disk;
import io.millrace.tiering.store.StoreSettings;
import io.millrace.tiering.store.objects.KeyRing;
import io.millrace.tiering.store.objects.SecretCipher;
import io.millrace.tiering.store.open.SegmentStores;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;

/// The properties `backup.*`.
///
/// @param intervalMs 0 for no periodic backups
public record BackupSettings(long intervalMs, SecretCipher cipher) {
  public static final String INTERVAL_MS = "backup.interval.ms";
  public static final String KEY_FILE = "backup.key.file";

  /// Adds them to other definitions.
  public static ConfigDef define(ConfigDef others) {
    return new ConfigDef(others)
        .define(
            INTERVAL_MS,
            ConfigDef.Type.LONG,
            TimeUnit.MINUTES.toMillis(5),
            ConfigDef.Range.between(0, TimeUnit.DAYS.toMillis(365)),
            ConfigDef.Importance.LOW,
            "The time between backups to `tier.store`, and before the first. 0 disables them.")
        .define(
            KEY_FILE,
            ConfigDef.Type.STRING,
            "",
            ConfigDef.Importance.LOW,
            "The keys that encrypt credentials in a backup. Defaults to"
                + " `tier.encryption.key.file`, and has the same format.");
  }

  /// Blocks.
  ///
  /// @throws org.apache.kafka.common.config.ConfigException if the key file is unusable
  public static BackupSettings of(Map<String, ?> properties, Disk disk) {
    var values = new AbstractConfig(define(StoreSettings.DEFINITIONS), properties, false);
    String setting =
        values.getString(KEY_FILE).isEmpty() && !values.getString(StoreSettings.STORE).isEmpty()
            ? StoreSettings.KEY_FILE
            : KEY_FILE;
    String file = values.getString(setting);
    return new BackupSettings(
        values.getLong(INTERVAL_MS),
        new SecretCipher(file.isEmpty() ? KeyRing.EMPTY : SegmentStores.keys(setting, file, disk)));
  }
}

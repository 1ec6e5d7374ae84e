package io.millrace.tiering.feature;

import io.millrace.spi.SettingChecks;
import io.millrace.tiering.store.StoreAddress;
import io.millrace.tiering.store.StoreSettings;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.server.log.remote.storage.RemoteLogManagerConfig;

/// What the settings of tiered storage must agree on.
final class TierChecks {
  static final String ENABLE = RemoteLogManagerConfig.REMOTE_LOG_STORAGE_SYSTEM_ENABLE_PROP;
  private static final String PLUGIN =
      RemoteLogManagerConfig.REMOTE_STORAGE_MANAGER_CLASS_NAME_PROP;

  private TierChecks() {}

  static void run(
      Map<String, String> properties,
      AbstractConfig values,
      boolean broker,
      SettingChecks problems) {
    Predicate<String> set = key -> !properties.getOrDefault(key, "").isBlank();
    boolean enabled = values.getBoolean(ENABLE);
    if (set.test(StoreSettings.STORE)) {
      problems.require(
          enabled, ENABLE, false, "tier.store switches tiered storage on", "Remove one of the two");
      problems.require(
          !set.test(PLUGIN),
          PLUGIN,
          properties.get(PLUGIN),
          "tier.store names a store too, and neither reads the other's objects",
          "Keep the one that has written your segments");
    } else if (enabled && broker) {
      problems.require(
          set.test(PLUGIN),
          ENABLE,
          true,
          "no store is named",
          "Set tier.store to " + StoreAddress.FORMS + ", or name a plugin in " + PLUGIN);
      problems.require(
          !set.test(StoreSettings.KEY_FILE),
          StoreSettings.KEY_FILE,
          properties.get(StoreSettings.KEY_FILE),
          "only the stores of tier.store encrypt with it",
          "Remove the property, and use the plugin's own encryption");
      problems.require(
          !Boolean.parseBoolean(properties.getOrDefault(StoreSettings.READ_ONLY, "").trim()),
          StoreSettings.READ_ONLY,
          true,
          "it applies only to tier.store, and a plugin would still write",
          "Remove the property");
    }
    for (String key : List.of(StoreSettings.S3_SSE, StoreSettings.S3_KMS_KEY)) {
      problems.require(
          !set.test(key)
              || properties.getOrDefault(StoreSettings.STORE, "").strip().startsWith("s3:"),
          key,
          properties.get(key),
          "server-side encryption needs an S3 bucket in tier.store",
          "Remove the property; " + StoreSettings.KEY_FILE + " encrypts a folder");
    }
    problems.require(
        set.test(StoreSettings.S3_ACCESS_KEY) == set.test(StoreSettings.S3_SECRET_KEY),
        StoreSettings.S3_ACCESS_KEY,
        null,
        "it must be set together with " + StoreSettings.S3_SECRET_KEY,
        "Set both, or neither for the AWS credential chain");
  }
}

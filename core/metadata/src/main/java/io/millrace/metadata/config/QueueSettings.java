package io.millrace.metadata.config;

import io.millrace.runtime.Backoff;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ShareVersion;

/// The share group settings that Kafka does not have. All are off by default.
public record QueueSettings(
    int retryBackoffMs, int retryBackoffMaxMs, int deliveryDelayMs, boolean copyHeaders) {
  /// The default of `share.isolation.level`. With Kafka's, workers run the jobs of aborted
  /// transactions.
  public static final IsolationLevel DEFAULT_ISOLATION = IsolationLevel.READ_COMMITTED;

  public static final String RETRY_BACKOFF_MS = "share.retry.backoff.ms";
  public static final String RETRY_BACKOFF_MAX_MS = "share.retry.backoff.max.ms";
  public static final String DELIVERY_DELAY_MS = "share.delivery.delay.ms";
  public static final String COPY_HEADERS = "errors.deadletterqueue.copy.headers.enable";

  public static final ConfigDef DEFINITIONS =
      new ConfigDef()
          .define(
              RETRY_BACKOFF_MS,
              Type.INT,
              0,
              Range.atLeast(0),
              Importance.MEDIUM,
              "The wait before a record's second delivery. It doubles with each further one.")
          .define(
              RETRY_BACKOFF_MAX_MS,
              Type.INT,
              3_600_000,
              Range.atLeast(0),
              Importance.LOW,
              "The limit up to which the retry back-off doubles.")
          .define(
              DELIVERY_DELAY_MS,
              Type.INT,
              0,
              Range.atLeast(0),
              Importance.MEDIUM,
              "The minimum age of a batch at its first delivery.")
          .define(
              COPY_HEADERS,
              Type.BOOLEAN,
              false,
              Importance.MEDIUM,
              "Whether dead letters keep the headers of the original record.");

  /// @throws org.apache.kafka.common.config.ConfigException for an invalid value
  public static QueueSettings of(Map<?, ?> groupProperties) {
    AbstractConfig values = new AbstractConfig(DEFINITIONS, groupProperties, false);
    return new QueueSettings(
        values.getInt(RETRY_BACKOFF_MS),
        values.getInt(RETRY_BACKOFF_MAX_MS),
        values.getInt(DELIVERY_DELAY_MS),
        values.getBoolean(COPY_HEADERS));
  }

  /// The wait after this number of failed deliveries.
  public long backoffMs(int deliveries) {
    return deliveries == 0
        ? 0
        : new Backoff(retryBackoffMs, Math.max(retryBackoffMs, retryBackoffMaxMs))
            .delayMs(deliveries - 1);
  }

  /// @throws UnsupportedVersionException if the cluster has not enabled share groups
  public static void requireShareGroups(MetadataImage image) {
    if (image.features().finalizedVersions().getOrDefault(ShareVersion.FEATURE_NAME, (short) 0)
        == 0) {
      throw new UnsupportedVersionException("Share groups require the feature share.version.");
    }
  }
}

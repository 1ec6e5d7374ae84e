package io.millrace.metadata.config;

import io.millrace.runtime.Backoff;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigDef.Importance;
import org.apache.kafka.common.config.ConfigDef.Range;
import org.apache.kafka.common.config.ConfigDef.Type;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.server.common.ShareVersion;
import org.jspecify.annotations.Nullable;

/// The share group settings that Kafka does not have. All are off by default.
///
/// @param retryScheduleMs replaces the back-off, unless it is empty
/// @param ordered whether each key's records are delivered in order
public record QueueSettings(
    int retryBackoffMs,
    int retryBackoffMaxMs,
    List<Integer> retryScheduleMs,
    int deliveryDelayMs,
    boolean copyHeaders,
    boolean ordered) {
  /// The default of `share.isolation.level`. With Kafka's, workers run the jobs of aborted
  /// transactions.
  public static final IsolationLevel DEFAULT_ISOLATION = IsolationLevel.READ_COMMITTED;

  public static final String RETRY_BACKOFF_MS = "share.retry.backoff.ms";
  public static final String RETRY_BACKOFF_MAX_MS = "share.retry.backoff.max.ms";
  public static final String RETRY_SCHEDULE = "share.retry.schedule";
  public static final String ORDER = "share.order";
  public static final String ORDER_BY_KEY = "key";
  public static final String DELIVERY_DELAY_MS = "share.delivery.delay.ms";
  public static final String COPY_HEADERS = "errors.deadletterqueue.copy.headers.enable";

  private static final Pattern WAIT = Pattern.compile("(\\d{1,10})(ms|s|m|h|d)");
  private static final Map<String, Long> UNIT_MS =
      Map.of("ms", 1L, "s", 1_000L, "m", 60_000L, "h", 3_600_000L, "d", 86_400_000L);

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
              RETRY_SCHEDULE,
              Type.STRING,
              "",
              ConfigDef.LambdaValidator.with(
                  (_, value) -> parseSchedule((String) value), () -> "durations of up to 24 days"),
              Importance.MEDIUM,
              "The waits before a record's second and further deliveries, such as `1s,1m,1h`. "
                  + "The last one repeats. Replaces the retry back-off.")
          .define(
              ORDER,
              Type.STRING,
              "none",
              ConfigDef.ValidString.in("none", ORDER_BY_KEY),
              Importance.HIGH,
              "With `key`, a record is delivered only when the earlier ones of its key are finished.")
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

  /// @throws ConfigException for an invalid value
  public static QueueSettings of(Map<?, ?> groupProperties) {
    AbstractConfig values = new AbstractConfig(DEFINITIONS, groupProperties, false);
    return new QueueSettings(
        values.getInt(RETRY_BACKOFF_MS),
        values.getInt(RETRY_BACKOFF_MAX_MS),
        parseSchedule(values.getString(RETRY_SCHEDULE)),
        values.getInt(DELIVERY_DELAY_MS),
        values.getBoolean(COPY_HEADERS),
        isOrdered(values.getString(ORDER)));
  }

  /// @param order the value of [#ORDER], if it is set
  public static boolean isOrdered(@Nullable Object order) {
    return order != null && order.toString().trim().equals(ORDER_BY_KEY);
  }

  private static List<Integer> parseSchedule(@Nullable String schedule) {
    if (schedule == null || schedule.isBlank()) {
      return List.of();
    }
    List<Integer> waits = new ArrayList<>();
    for (String wait : schedule.split(",", -1)) {
      Matcher parts = WAIT.matcher(wait.trim());
      long ms =
          parts.matches()
              ? Long.parseLong(parts.group(1)) * UNIT_MS.getOrDefault(parts.group(2), 1L)
              : -1;
      if (ms < 0 || ms > Integer.MAX_VALUE) {
        throw new ConfigException(
            RETRY_SCHEDULE,
            schedule,
            "must be waits such as 1s,1m,1h: whole numbers of ms, s, m, h or d, each up to 24 days");
      }
      waits.add((int) ms);
    }
    return List.copyOf(waits);
  }

  public QueueSettings withSchedule(List<Integer> waitsMs) {
    return new QueueSettings(
        retryBackoffMs, retryBackoffMaxMs, waitsMs, deliveryDelayMs, copyHeaders, ordered);
  }

  /// Whether a failed record may wait before its next delivery.
  public boolean hasBackoff() {
    return retryBackoffMs > 0 || !retryScheduleMs.isEmpty();
  }

  /// Whether these settings add something that needs [Capability#ORDERED_QUEUES].
  public boolean addsOrderOrSchedule(QueueSettings previous) {
    return (ordered && !previous.ordered)
        || (!retryScheduleMs.isEmpty() && !retryScheduleMs.equals(previous.retryScheduleMs));
  }

  /// The wait after this number of failed deliveries.
  public long backoffMs(int deliveries) {
    if (deliveries > 0 && !retryScheduleMs.isEmpty()) {
      return retryScheduleMs.get(Math.min(deliveries, retryScheduleMs.size()) - 1);
    }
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

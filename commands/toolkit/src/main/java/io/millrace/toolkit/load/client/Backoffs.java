package io.millrace.toolkit.load.client;

import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.utils.internals.ExponentialBackoff;

/// The back-offs of Kafka's Java clients, from the same properties. Each doubles up to its maximum,
/// and has a jitter of 20 %.
final class Backoffs {
  private final ExponentialBackoff retry;
  private final ExponentialBackoff reconnect;

  Backoffs(AdminClientConfig config) {
    retry = of(config, "retry.backoff.ms", "retry.backoff.max.ms");
    reconnect = of(config, "reconnect.backoff.ms", "reconnect.backoff.max.ms");
  }

  private static ExponentialBackoff of(AdminClientConfig config, String initial, String max) {
    return new ExponentialBackoff(
        config.getLong(initial),
        CommonClientConfigs.RETRY_BACKOFF_EXP_BASE,
        config.getLong(max),
        CommonClientConfigs.RETRY_BACKOFF_JITTER);
  }

  /// @param retries 0 after the first failure
  long retryNanos(int retries) {
    return TimeUnit.MILLISECONDS.toNanos(retry.backoff(retries));
  }

  long reconnectNanos(int retries) {
    return TimeUnit.MILLISECONDS.toNanos(reconnect.backoff(retries));
  }
}

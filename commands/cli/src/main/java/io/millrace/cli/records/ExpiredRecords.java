package io.millrace.cli.records;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.text.ShellCommand;
import io.millrace.cli.command.AcceptOption;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Poll;
import io.millrace.toolkit.client.DeadlineAdmin;
import io.millrace.toolkit.client.Failures;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/// Finds the records of `produce` whose timestamps are older than their topic's retention. Brokers
/// acknowledge those, and can delete them at the next retention check.
final class ExpiredRecords implements AutoCloseable {
  private static final Duration CREATION_TIMEOUT = Duration.ofSeconds(5);

  /// @param ms negative if timestamps cause no deletion
  /// @param text names the limit in a message
  private record Retention(long ms, String text) {
    static final Retention UNLIMITED = new Retention(-1, "");
    static final Retention ASSUMED =
        new Retention(
            Duration.ofDays(7).toMillis(),
            "the default retention of 7 days (reading the topic's own needs DescribeConfigs)");

    static Retention of(Config topic) {
      String ms = value(topic, TopicConfig.RETENTION_MS_CONFIG);
      if (!value(topic, TopicConfig.CLEANUP_POLICY_CONFIG).contains("delete")
          || value(topic, TopicConfig.MESSAGE_TIMESTAMP_TYPE_CONFIG).equals("LogAppendTime")) {
        return UNLIMITED;
      }
      return ms.isEmpty() ? ASSUMED : new Retention(Long.parseLong(ms), "retention.ms=" + ms);
    }

    private static String value(Config topic, String key) {
      return topic.get(key) instanceof ConfigEntry entry && entry.value() != null
          ? entry.value().strip()
          : "";
    }
  }

  private final Map<String, Object> config;
  private final AcceptOption accept;
  private final boolean accepted;
  private final Map<String, Retention> retentions = new HashMap<>();
  private final Map<String, LongSummaryStatistics> expired = new TreeMap<>();
  private @Nullable Admin admin;

  /// @param config for an admin client, which is created only for records with a timestamp
  ExpiredRecords(Map<String, Object> config, AcceptOption accept) {
    this.config = config;
    this.accept = accept;
    this.accepted = accept.names().contains(Risk.Kind.LOSES_RECORDS.toString());
  }

  /// May ask the cluster.
  ///
  /// @return whether the record has expired, and lacks consent
  boolean add(String topic, long timestampMs) {
    if (accepted) {
      return false;
    }
    long retentionMs = retention(topic).ms();
    if (retentionMs < 0 || System.currentTimeMillis() - timestampMs <= retentionMs) {
      return false;
    }
    expired.computeIfAbsent(topic, _ -> new LongSummaryStatistics()).accept(timestampMs);
    return true;
  }

  /// @param written what has been written so far, as a sentence
  /// @throws CommandFailure if any record has expired
  void requireConsent(String written) {
    try {
      accept.require(Review.of(expired.entrySet().stream().map(this::risk).toList()));
    } catch (CommandFailure refused) {
      String topic = expired.keySet().iterator().next();
      throw CommandFailure.failed(
          refused.message(),
          written
              + " To keep them, first raise the retention: "
              + new ShellCommand("config set topic", topic, "retention.ms=-1"));
    }
  }

  private Risk risk(Map.Entry<String, LongSummaryStatistics> records) {
    String detail =
        "The next retention check can delete %s of the records, which are older than %s; the oldest is from %s."
            .formatted(
                records.getValue().getCount(),
                retention(records.getKey()).text(),
                Instant.ofEpochMilli(records.getValue().getMin()));
    return Risk.of(Risk.Kind.LOSES_RECORDS, "topic " + records.getKey(), detail).requiringConsent();
  }

  private Retention retention(String topic) {
    return retentions.computeIfAbsent(topic, this::ask);
  }

  private Retention ask(String topic) {
    if (admin == null) {
      admin = DeadlineAdmin.create(config);
    }
    Admin client = admin;
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    try {
      // Not every broker knows a topic that this command has just created.
      Poll.until(
          CREATION_TIMEOUT,
          () ->
              !Failures.failedWith(
                  UnknownTopicOrPartitionException.class,
                  client.describeConfigs(List.of(resource)).values(),
                  resource));
    } catch (IOException | InterruptedException e) {
      throw new CommandFailure(ExitCode.FAILED, "interrupted", "", e);
    }
    var described = client.describeConfigs(List.of(resource)).values();
    return Failures.failedWith(AuthorizationException.class, described, resource)
        ? Retention.ASSUMED
        : Retention.of(Failures.await("the retention of topic " + topic, described, resource));
  }

  @Override
  public void close() {
    if (admin != null) {
      admin.close();
    }
  }
}

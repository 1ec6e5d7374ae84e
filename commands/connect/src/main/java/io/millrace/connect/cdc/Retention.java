package io.millrace.connect.cdc;

import io.millrace.admin.api.ApiJson;
import io.millrace.admin.text.ByteCount;
import io.millrace.admin.text.Durations;
import io.millrace.cli.cdc.plugin.CaptureKeys;
import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.CaptureSettings;
import io.millrace.connect.cdc.database.Database;
import io.millrace.connect.cdc.verify.TopicOffsets;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.client.Failures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.utils.Utils;

/// How long a new consumer can rebuild a table from its topic.
///
/// @param retentionMs -1 if records do not expire
/// @param retentionBytes per partition; -1 without a limit
/// @param recordsDeleted whether the topic has lost its first records
public record Retention(
    String topic, long retentionMs, long retentionBytes, boolean recordsDeleted) {
  private static final String CREATION = "topic.creation.default.";
  private static final List<String> LIMITS = List.of("retention.ms", "retention.bytes");

  /// A consumer may lag this long, and still gets every change.
  private static final Duration HISTORY = Duration.ofDays(7);

  /// Removes the limits of topics that the connector creates, except for its heartbeats and those
  /// that the user has set.
  public static void keepNewTopics(Map<String, String> config) {
    LIMITS.forEach(limit -> config.putIfAbsent(CREATION + limit, "-1"));
    addGroup(config, "heartbeat", Pattern.quote(config.getOrDefault("topic.heartbeat.name", "")));
    config.put(
        "topic.creation.heartbeat.retention.ms", String.valueOf(Duration.ofDays(1).toMillis()));
  }

  /// Lets compaction remove the former values of rows, in the tables whose last event of a row is
  /// enough to rebuild it. Needs the plug-in, which gives TRUNCATE a key.
  public static void compactNewTopics(
      Map<String, String> config, Database database, Capture capture) {
    var settings = new CaptureSettings(config);
    if (!settings.hasPlugin() || settings.reshapedBy().isPresent()) {
      return;
    }
    String topics =
        capture.tables().stream()
            .filter(table -> database.hasKey(table, settings) && database.logsWholeRows(table))
            .map(table -> Pattern.quote(capture.topic(table)))
            .collect(Collectors.joining(","));
    if (!topics.isEmpty()) {
      String group = "topic.creation." + CaptureKeys.COMPACTED_GROUP;
      addGroup(config, CaptureKeys.COMPACTED_GROUP, topics);
      config.put(group + ".cleanup.policy", "compact");
      config.putIfAbsent(
          group + ".min.compaction.lag.ms",
          config.getOrDefault(
              CREATION + "min.compaction.lag.ms", String.valueOf(HISTORY.toMillis())));
    }
  }

  private static void addGroup(Map<String, String> config, String name, String topics) {
    config.merge("topic.creation.groups", name, (groups, added) -> added + "," + groups);
    config.put("topic.creation." + name + ".include", topics);
  }

  /// @param inheritedOnly whether the limits that are set on the topic itself stay
  public static void keepExistingTopic(Admin admin, String topic, boolean inheritedOnly) {
    if (TopicOffsets.of(admin, topic, OffsetSpec.latest()).isEmpty()) {
      return;
    }
    Config config = actual(admin, topic);
    var changes =
        LIMITS.stream()
            .map(config::get)
            .filter(limit ->
                limit.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG
                    || !(inheritedOnly || limit.value().equals("-1")))
            .map(limit ->
                new AlterConfigOp(new ConfigEntry(limit.name(), "-1"), AlterConfigOp.OpType.SET))
            .toList();
    if (!changes.isEmpty()) {
      Failures.await(
          topic,
          admin
              .incrementalAlterConfigs(
                  Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), changes))
              .all());
    }
  }

  public static List<Retention> of(Admin admin, Capture capture) {
    return capture.outbox()
        ? List.of()
        : capture.tables().stream()
            .map(table -> of(admin, capture.topic(table), capture.settings()))
            .toList();
  }

  private static Retention of(Admin admin, String topic, CaptureSettings settings) {
    Collection<Long> starts = TopicOffsets.of(admin, topic, OffsetSpec.earliest()).values();
    Config config = starts.isEmpty() ? planned(admin, topic, settings) : actual(admin, topic);
    boolean deletes = config.get("cleanup.policy").value().contains("delete");
    return new Retention(
        topic,
        deletes ? Long.parseLong(config.get("retention.ms").value()) : -1,
        deletes ? Long.parseLong(config.get("retention.bytes").value()) : -1,
        starts.stream().anyMatch(offset -> offset > 0));
  }

  private static Config actual(Admin admin, String topic) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
    return Failures.await(topic, admin.describeConfigs(List.of(resource)).values(), resource);
  }

  /// The settings that the topic will get with its first record.
  private static Config planned(Admin admin, String topic, CaptureSettings settings) {
    Map<String, String> configs = Utils.entriesWithPrefix(settings.config(), CREATION);
    configs.keySet().removeAll(Set.of("partitions", "replication.factor"));
    var result =
        admin.createTopics(
            List.of(new NewTopic(topic, Optional.empty(), Optional.empty()).configs(configs)),
            new CreateTopicsOptions().validateOnly(true));
    return Failures.failedWith(TopicExistsException.class, result.values(), topic)
        ? actual(admin, topic)
        : Failures.await(topic, result.config(topic));
  }

  /// Adds the retention to a command's output, with one line for all topics that have the same.
  public static void report(
      Supplier<List<Retention>> lookup, Map<String, Object> json, List<String> lines) {
    try {
      List<Retention> all = lookup.get();
      json.put("retention", all.stream().map(ApiJson::toMap).toList());
      all.stream()
          .collect(
              Collectors.groupingBy(
                  Retention::text,
                  TreeMap::new,
                  Collectors.mapping(Retention::topic, Collectors.toList())))
          .forEach((text, topics) ->
              lines.add(
                  "  "
                      + (topics.size() == all.size() ? "" : String.join(", ", topics) + ": ")
                      + text));
    } catch (CommandFailure | KafkaException e) {
      json.put("retention", null);
      lines.add("  retention unknown: " + e.getMessage());
    }
  }

  private String text() {
    List<String> limits = new ArrayList<>();
    if (retentionMs >= 0) {
      limits.add("for " + Durations.rounded(retentionMs) + " after a snapshot");
    }
    if (retentionBytes >= 0) {
      limits.add("up to " + ByteCount.text(retentionBytes) + " per partition");
    }
    return (recordsDeleted
            ? "the oldest records are deleted, so rows may be missing (see cdc verify); "
            : "")
        + "a new consumer can rebuild each table "
        + (limits.isEmpty()
            ? "at any time"
            : String.join(" and ", limits) + " (no limit: cdc add --keep-forever)");
  }
}

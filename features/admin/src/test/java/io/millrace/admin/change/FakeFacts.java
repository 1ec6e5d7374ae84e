package io.millrace.admin.change;

import io.millrace.admin.balance.Layout.Placement;
import io.millrace.metadata.config.AddedTopicSettings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigResource;

/// Each topic has one partition on brokers 1 to 3. Broker N is in region N modulo 3.
final class FakeFacts implements Facts {
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "retention.ms",
          "604800000",
          "retention.bytes",
          "-1",
          "cleanup.policy",
          "delete",
          "min.insync.replicas",
          "2",
          "flush.messages",
          "9223372036854775807",
          "flush.ms",
          "9223372036854775807",
          "write.caching",
          "false",
          "change.consent.required",
          "false");

  final Map<ConfigResource, Map<String, String>> settings = new HashMap<>();
  final SortedMap<String, String> deadLetterTopics = new TreeMap<>();
  boolean hasLeader = true;
  boolean topicsExist = true;
  boolean allBrokersSync = true;
  short featureLevel = 2;
  long trashRetentionMs = 86_400_000;

  @Override
  public List<String> topics() {
    return List.of("t");
  }

  @Override
  public Map<Integer, Placement> partitions(String topic) {
    return topicsExist ? Map.of(0, new Placement(List.of(1, 2, 3), hasLeader)) : Map.of();
  }

  @Override
  public Map<String, String> overrides(ConfigResource resource) {
    return settings.getOrDefault(resource, Map.of());
  }

  @Override
  public String inherited(ConfigResource resource, String key) {
    return resource.isDefault() ? DEFAULTS.get(key) : setting(Resources.CLUSTER, key);
  }

  @Override
  public List<String> protectedTopics() {
    return topics().stream()
        .filter(it -> AddedTopicSettings.requiresConsent(overrides(Resources.topic(it))))
        .toList();
  }

  @Override
  public boolean allBrokersSync() {
    return allBrokersSync;
  }

  @Override
  public String region(int broker) {
    return "region-" + broker % 3;
  }

  @Override
  public short featureLevel(String feature) {
    return featureLevel;
  }

  @Override
  public long trashRetentionMs() {
    return trashRetentionMs;
  }

  @Override
  public LinkRole linkRole(String topic) {
    return List.of("mirror", "primary").contains(topic)
        ? new LinkRole("dr", topic.equals("mirror"), List.of())
        : null;
  }

  @Override
  public long divergedRecords(String topic) {
    return topic.endsWith(".diverged") ? 5 : 0;
  }

  @Override
  public SortedMap<String, String> deadLetterTopics() {
    return deadLetterTopics;
  }
}

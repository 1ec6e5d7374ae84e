package io.millrace.acceptance.migration;

import static io.millrace.acceptance.harness.Clients.at;
import static io.millrace.acceptance.harness.Clients.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.assertj.core.api.SoftAssertions;

/// All that a node serves, in words, so that two nodes can be compared and a difference be read:
/// the cluster's id, topics with ids, configuration and every record as a consumer gets it,
/// offsets, the producers' last sequences, groups and their commits.
public final class Contents {
  private static final Set<ConfigEntry.ConfigSource> SET_BY_SOMEBODY =
      Set.of(
          ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG,
          ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG,
          ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG,
          ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG);

  private Contents() {}

  /// Asks for everything. Nothing may be written meanwhile.
  public static SortedMap<String, List<String>> of(Clients clients) {
    Admin admin = clients.admin();
    SortedMap<String, List<String>> all = new TreeMap<>();
    all.put("cluster", List.of(get(admin.describeCluster().clusterId())));
    all.put("cluster config", configOf(admin, new ConfigResource(ConfigResource.Type.BROKER, "")));
    all.put("broker config", configOf(admin, new ConfigResource(ConfigResource.Type.BROKER, "1")));
    List<String> names =
        get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names()).stream()
            .filter(name -> !Topic.isInternal(name) && !name.equals("__remote_log_metadata"))
            .sorted()
            .toList();
    all.put("topics", names);
    for (TopicDescription topic : get(admin.describeTopics(names).allTopicNames()).values()) {
      all.put("topic " + topic.name(), topic(admin, topic));
      topic.partitions().stream()
          .map(partition -> new TopicPartition(topic.name(), partition.partition()))
          .forEach(partition -> all.put("partition " + partition, partition(admin, partition)));
      all.put(
          "records " + topic.name(),
          clients.readAll(topic.name()).stream().map(Contents::record).toList());
      all.put(
          "committed offsets " + topic.name(),
          clients.readAll(topic.name(), "isolation.level", "read_committed").stream()
              .map(record -> record.partition() + "@" + record.offset())
              .toList());
    }
    get(admin.listGroups().all())
        .forEach(group -> all.put("group " + group.groupId(), group(admin, group)));
    return all;
  }

  /// Fails with what differs and no more.
  public static void same(
      String by, SortedMap<String, List<String>> actual, SortedMap<String, List<String>> expected) {
    assertThat(actual.keySet()).as("served by %s", by).isEqualTo(expected.keySet());
    SoftAssertions.assertSoftly(softly ->
        expected.forEach((heading, lines) ->
            softly
                .assertThat(actual.get(heading))
                .as("%s, served by %s", heading, by)
                .isEqualTo(lines)));
  }

  private static List<String> topic(Admin admin, TopicDescription topic) {
    List<String> lines = new ArrayList<>();
    lines.add("id " + topic.topicId() + ", partitions " + topic.partitions().size());
    lines.addAll(configOf(admin, new ConfigResource(ConfigResource.Type.TOPIC, topic.name())));
    return lines;
  }

  /// What was set by somebody, not defaults.
  private static List<String> configOf(Admin admin, ConfigResource resource) {
    return at(get(admin.describeConfigs(List.of(resource)).all()), resource).entries().stream()
        .filter(entry -> SET_BY_SOMEBODY.contains(entry.source()))
        .map(entry -> entry.name() + "=" + entry.value())
        .sorted()
        .toList();
  }

  private static List<String> partition(Admin admin, TopicPartition partition) {
    List<String> lines = new ArrayList<>();
    lines.add("earliest " + offset(admin, partition, OffsetSpec.earliest()));
    lines.add("latest " + offset(admin, partition, OffsetSpec.latest()));
    lines.add("max timestamp " + offset(admin, partition, OffsetSpec.maxTimestamp()));
    get(admin.describeProducers(List.of(partition)).partitionResult(partition))
        .activeProducers()
        .stream()
        .map(producer ->
            "producer %d epoch %d sequence %d"
                .formatted(
                    producer.producerId(), producer.producerEpoch(), producer.lastSequence()))
        .sorted()
        .forEach(lines::add);
    return lines;
  }

  private static long offset(Admin admin, TopicPartition partition, OffsetSpec spec) {
    return get(admin.listOffsets(Map.of(partition, spec)).partitionResult(partition)).offset();
  }

  private static String record(ConsumerRecord<String, String> record) {
    String headers =
        StreamSupport.stream(record.headers().spliterator(), false)
            .map(header -> header.key() + ":" + new String(header.value(), UTF_8))
            .collect(Collectors.joining(","));
    return record.partition()
        + "@"
        + record.offset()
        + " epoch "
        + record.leaderEpoch().orElse(-1)
        + " "
        + record.timestampType()
        + " "
        + record.timestamp()
        + " "
        + record.key()
        + "="
        + record.value()
        + " {"
        + headers
        + "}";
  }

  private static List<String> group(Admin admin, GroupListing group) {
    String name = group.groupId();
    List<String> lines = new ArrayList<>();
    lines.add(group.type().map(GroupType::toString).orElse("?") + " " + group.protocol());
    lines.addAll(configOf(admin, new ConfigResource(ConfigResource.Type.GROUP, name)));
    get(admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata()).entrySet().stream()
        .map(entry -> entry.getKey() + " " + entry.getValue())
        .sorted()
        .forEach(lines::add);
    return lines;
  }
}

package io.millrace.cli.topic;

import io.millrace.admin.health.Observation;
import io.millrace.admin.report.UnsyncedBrokers;
import io.millrace.admin.topic.PartitionOffsets;
import io.millrace.cli.client.AdminCommand;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.client.Failures;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace topic describe`.
@Command(
    name = "describe",
    description = "Show the settings of topics, and their partitions: leader, replicas, offsets.")
public final class TopicDescribe extends AdminCommand {
  @Parameters(arity = "0..*", paramLabel = "NAME", description = "The topics (default: all).")
  List<String> names = List.of();

  @Option(names = "--no-offsets", description = "Do not ask the leaders for offsets.")
  boolean noOffsets;

  public TopicDescribe(Console console) {
    super(console);
  }

  @Override
  protected int run(Admin admin) {
    Collection<String> wanted =
        names.isEmpty() ? Failures.await("topics", admin.listTopics().names()) : names;
    Map<String, KafkaFuture<TopicDescription>> topics =
        new TreeMap<>(admin.describeTopics(wanted).topicNameValues());
    Observation<UnsyncedBrokers> unsynced = TopicDurability.unsyncedBrokers(admin);
    return each(
        topics.keySet(),
        name -> describe(admin, Failures.await("topic " + name, topics, name), unsynced));
  }

  private void describe(
      Admin admin, TopicDescription topic, Observation<UnsyncedBrokers> unsynced) {
    var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
    Config config =
        Failures.await(
            "settings of " + topic.name(),
            admin.describeConfigs(List.of(resource)).values(),
            resource);
    Map<String, String> settings = overrides(config);
    TopicDurability durability = TopicDurability.of(topic, config, unsynced);
    PartitionOffsets first = offsets(admin, topic, OffsetSpec.earliest());
    PartitionOffsets end = offsets(admin, topic, OffsetSpec.latest());
    List<Map<String, Object>> partitions =
        topic.partitions().stream()
            .map(partition -> describe(topic.name(), partition, first, end))
            .toList();
    if (json.wanted()) {
      Map<String, Object> line = new LinkedHashMap<>();
      line.put("topic", topic.name());
      line.put("id", topic.topicId().toString());
      line.put("partitions", partitions);
      line.put("settings", settings);
      line.put("syncs_before_ack", durability.syncsBeforeAck());
      console.json(line);
    } else {
      console.line(topic.name() + "  id " + topic.topicId());
      console.line("  syncs before acknowledging: " + durability.text());
      settings.forEach((key, value) -> console.line("  " + key + "=" + value));
      partitions.forEach(this::print);
    }
    end.requireAll();
  }

  private void print(Map<String, Object> partition) {
    console.line(
        String.format(
            Locale.ROOT,
            "  %4s  leader %s  replicas %s  isr %s  offsets %s to %s",
            partition.get("partition"),
            partition.get("leader"),
            partition.get("replicas"),
            partition.get("isr"),
            partition.getOrDefault("start_offset", "?"),
            partition.getOrDefault("end_offset", "?")));
  }

  /// What was set for the topic itself; the cluster's defaults are shown by `config describe`.
  private static Map<String, String> overrides(Config config) {
    Map<String, String> settings = new TreeMap<>();
    config.entries().stream()
        .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
        .forEach(entry -> settings.put(entry.name(), String.valueOf(entry.value())));
    return settings;
  }

  private static Map<String, Object> describe(
      String topic, TopicPartitionInfo partition, PartitionOffsets first, PartitionOffsets end) {
    Map<String, Object> line = new LinkedHashMap<>();
    line.put("partition", partition.partition());
    line.put("leader", partition.leader() == null ? -1 : partition.leader().id());
    line.put("replicas", partition.replicas().stream().map(Node::id).toList());
    line.put("isr", partition.isr().stream().map(Node::id).toList());
    var name = new TopicPartition(topic, partition.partition());
    Long start = first.of(name);
    Long last = end.of(name);
    if (start != null && last != null) {
      line.put("start_offset", start);
      line.put("end_offset", last);
    }
    return line;
  }

  private PartitionOffsets offsets(Admin admin, TopicDescription topic, OffsetSpec which) {
    List<TopicPartition> led =
        topic.partitions().stream()
            .filter(partition -> !noOffsets && partition.leader() != null)
            .map(partition -> new TopicPartition(topic.name(), partition.partition()))
            .toList();
    return PartitionOffsets.ask(admin, led, which);
  }
}

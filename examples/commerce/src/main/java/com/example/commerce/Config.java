package com.example.commerce;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;

/// The settings in `commerce.properties`.
record Config(Properties properties) {
  static Config load(Path file) throws IOException {
    var properties = new Properties();
    try (var reader = Files.newBufferedReader(file)) {
      properties.load(reader);
    }
    return new Config(properties);
  }

  String get(String key) {
    return Objects.requireNonNull(properties.getProperty(key), "missing setting: " + key);
  }

  /// Whether every region takes orders.
  boolean isActiveActive() {
    return properties.containsKey("regions");
  }

  /// The topic of this database's outbox.
  String ownEvents() {
    return isActiveActive() ? get("region") + ".events" : Event.TOPIC;
  }

  /// A regular expression for the event topics of all regions.
  String allEvents() {
    return isActiveActive()
        ? "(" + String.join("|", get("regions").split("[, ]+")) + ")[.]events"
        : Pattern.quote(Event.TOPIC);
  }

  /// The settings under a prefix, without it.
  Properties section(String name) {
    var section = new Properties();
    for (String key : properties.stringPropertyNames()) {
      if (key.startsWith(name + ".")) {
        section.put(key.substring(name.length() + 1), get(key));
      }
    }
    return section;
  }

  /// @param cluster `kafka` or `standby`
  /// @param group null to assign partitions manually
  KafkaConsumer<String, String> consumer(String cluster, @Nullable String group) {
    return consumer(section(cluster), group);
  }

  /// A consumer whose patterns match only the topics that this region owns.
  KafkaConsumer<String, String> worker(String group) {
    Properties worker = section("kafka");
    worker.put("client.id", "region-worker-" + group);
    return consumer(worker, group);
  }

  private KafkaConsumer<String, String> consumer(Properties consumer, @Nullable String group) {
    if (isActiveActive()) {
      consumer.put("metadata.max.age.ms", "1000");
      consumer.put("heartbeat.interval.ms", "1000");
    }
    if (group != null) {
      consumer.put("group.id", group);
      // A static member takes its partitions back after a crash, without waiting for a time-out.
      consumer.put("group.instance.id", get("instance.id"));
    }
    consumer.put("isolation.level", "read_committed");
    consumer.put("auto.offset.reset", "earliest");
    consumer.put("enable.auto.commit", "false");
    consumer.put("allow.auto.create.topics", "false");
    return new KafkaConsumer<>(consumer, new StringDeserializer(), new StringDeserializer());
  }
}

package io.millrace.toolkit.reassign;

import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.reassign.Throttle.Copy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.jspecify.annotations.Nullable;

/// Throttles by the settings of `kafka-reassign-partitions`: a rate on each broker, and lists of
/// replicas on each topic. Other reassignments and the operator share them, so only own entries are
/// removed, and no rate is raised or removed while another reassignment runs.
final class KafkaThrottles {
  private static final List<String> RATES =
      List.of("leader.replication.throttled.rate", "follower.replication.throttled.rate");
  private static final String SOURCES = "leader.replication.throttled.replicas";
  private static final String DESTINATIONS = "follower.replication.throttled.replicas";

  private record Setting(ConfigResource resource, String key) {}

  private final Admin admin;

  /// The entries that were in the lists before [#set].
  private final Map<Setting, List<String>> foreignEntries = new LinkedHashMap<>();

  /// The values that [#remove] restores; null where there was none.
  private final Map<Setting, @Nullable String> formerRates = new LinkedHashMap<>();

  KafkaThrottles(Admin admin) {
    this.admin = admin;
  }

  /// Removes the throttles that any tool has set for these partitions' ended reassignments. Those
  /// name a partition in both lists.
  static void removeEnded(Admin admin, Collection<TopicPartition> partitions) {
    var throttles = new KafkaThrottles(admin);
    Map<Setting, @Nullable String> stored =
        throttles.read(
            partitions.stream()
                .flatMap(it -> Stream.of(list(it, SOURCES), list(it, DESTINATIONS)))
                .distinct()
                .toList());
    List<Copy> named =
        partitions.stream()
            .map(
                it -> new Copy(it, brokers(stored, it, SOURCES), brokers(stored, it, DESTINATIONS)))
            .filter(copy -> !copy.sources().isEmpty() && !copy.destinations().isEmpty())
            .toList();
    if (!named.isEmpty()) {
      List<Copy> ended = Throttle.notRunning(admin, named);
      throttles.rates(ended).forEach(rate -> throttles.formerRates.put(rate, null));
      throttles.remove(ended);
    }
  }

  private static Setting list(TopicPartition partition, String key) {
    return new Setting(new ConfigResource(ConfigResource.Type.TOPIC, partition.topic()), key);
  }

  private static List<Integer> brokers(
      Map<Setting, @Nullable String> stored, TopicPartition partition, String key) {
    String prefix = partition.partition() + ":";
    return split(stored.get(list(partition, key))).stream()
        .filter(entry -> entry.startsWith(prefix))
        .map(entry -> Integer.valueOf(entry.substring(prefix.length())))
        .toList();
  }

  void set(List<Copy> copies, long bytesPerSecond) {
    Map<Setting, List<String>> entries = entries(copies);
    Map<ConfigResource, Collection<AlterConfigOp>> changes = new LinkedHashMap<>();
    read(entries.keySet())
        .forEach((list, value) -> {
          List<String> stored = split(value);
          foreignEntries.put(list, stored);
          if (!stored.contains("*")) {
            String added = String.join(",", entries.getOrDefault(list, List.of()));
            add(changes, list, OpType.APPEND, added);
          }
        });
    Set<?> own = Set.copyOf(copies.stream().map(Copy::partition).toList());
    boolean alone = own.containsAll(Reassignment.running(admin).keySet());
    read(rates(copies))
        .forEach((rate, value) -> {
          if (alone || value == null || Long.parseLong(value.strip()) > bytesPerSecond) {
            formerRates.put(rate, value);
            add(changes, rate, OpType.SET, Long.toString(bytesPerSecond));
          }
        });
    apply(changes);
  }

  void remove(List<Copy> ended) {
    Map<Setting, List<String>> entries = entries(ended);
    Map<ConfigResource, Collection<AlterConfigOp>> changes = new LinkedHashMap<>();
    read(entries.keySet())
        .forEach((list, value) -> {
          List<String> own = new ArrayList<>(entries.getOrDefault(list, List.of()));
          List<String> foreign = foreignEntries.getOrDefault(list, List.of());
          own.removeAll(foreign);
          if (foreign.isEmpty() && value != null && own.containsAll(split(value))) {
            add(changes, list, OpType.DELETE, null);
          } else if (!own.isEmpty() && !foreign.contains("*")) {
            add(changes, list, OpType.SUBTRACT, String.join(",", own));
          }
        });
    if (Reassignment.running(admin).isEmpty()) {
      formerRates.forEach(
          (rate, value) -> add(changes, rate, value == null ? OpType.DELETE : OpType.SET, value));
    }
    apply(changes);
  }

  private static Map<Setting, List<String>> entries(List<Copy> copies) {
    Map<Setting, List<String>> entries = new LinkedHashMap<>();
    for (Copy copy : copies) {
      for (String key : List.of(SOURCES, DESTINATIONS)) {
        for (int broker : key.equals(SOURCES) ? copy.sources() : copy.destinations()) {
          entries
              .computeIfAbsent(list(copy.partition(), key), _ -> new ArrayList<>())
              .add(copy.partition().partition() + ":" + broker);
        }
      }
    }
    return entries;
  }

  /// Of the running brokers only, because a broker itself serves the requests for its settings.
  private List<Setting> rates(List<Copy> copies) {
    Set<Integer> brokers = new TreeSet<>();
    copies.forEach(copy -> Stream.of(copy.sources(), copy.destinations()).forEach(brokers::addAll));
    brokers.retainAll(
        Failures.await("brokers", admin.describeCluster().nodes()).stream().map(Node::id).toList());
    return brokers.stream()
        .map(id -> new ConfigResource(ConfigResource.Type.BROKER, id.toString()))
        .flatMap(broker -> RATES.stream().map(key -> new Setting(broker, key)))
        .toList();
  }

  /// Null for a setting that the resource itself does not have.
  private Map<Setting, @Nullable String> read(Collection<Setting> settings) {
    var resources = settings.stream().map(Setting::resource).distinct().toList();
    Map<ConfigResource, Config> configs =
        Failures.await("throttle", admin.describeConfigs(resources).all());
    Map<Setting, @Nullable String> values = new LinkedHashMap<>();
    for (Setting setting : settings) {
      ConfigEntry entry =
          configs.get(setting.resource) instanceof Config config ? config.get(setting.key) : null;
      values.put(setting, entry != null && isOwn(entry.source()) ? entry.value() : null);
    }
    return values;
  }

  private static boolean isOwn(ConfigSource source) {
    return source == ConfigSource.DYNAMIC_TOPIC_CONFIG
        || source == ConfigSource.DYNAMIC_BROKER_CONFIG;
  }

  private static List<String> split(@Nullable String list) {
    return list == null || list.isBlank()
        ? List.of()
        : Arrays.stream(list.split(",", -1)).map(String::strip).toList();
  }

  private static void add(
      Map<ConfigResource, Collection<AlterConfigOp>> changes,
      Setting setting,
      OpType operation,
      @Nullable String value) {
    changes
        .computeIfAbsent(setting.resource, _ -> new ArrayList<>())
        .add(new AlterConfigOp(new ConfigEntry(setting.key, value), operation));
  }

  private void apply(Map<ConfigResource, Collection<AlterConfigOp>> changes) {
    if (!changes.isEmpty()) {
      Failures.await("throttle", admin.incrementalAlterConfigs(changes).all());
    }
  }
}

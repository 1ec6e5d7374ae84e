package io.millrace.management.review;

import io.millrace.admin.balance.Layout.Placement;
import io.millrace.admin.change.Facts;
import io.millrace.admin.change.Resources;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.StoredLinks;
import io.millrace.config.ModuleKeys;
import io.millrace.config.NodeConfig;
import io.millrace.config.builtin.Features;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.metadata.config.Capability;
import io.millrace.metadata.config.DeadLetterSettings;
import io.millrace.metadata.config.Rack;
import io.millrace.metadata.link.LinkedTopic;
import io.millrace.peer.Leaders;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.BrokerRegistration;
import org.apache.kafka.metadata.Replicas;
import org.apache.kafka.server.common.MetadataVersion;
import org.jspecify.annotations.Nullable;

/// The facts in one metadata image. Caches its lookups; not thread-safe.
public final class MetadataFacts implements Facts {

  private static final ConfigDef FEATURE_SETTINGS = Features.settings();

  private final MetadataImage image;
  private final NodeConfig node;
  private final Map<String, Map<Integer, Placement>> placements = new HashMap<>();
  private @Nullable Map<String, Object> staticDefaults;
  private @Nullable List<String> protectedTopics;
  private @Nullable SortedMap<String, String> deadLetterTopics;
  private @Nullable Map<String, Long> divergedRecords;
  private @Nullable List<LinkSpec> mirrors;

  public MetadataFacts(MetadataImage image, NodeConfig node) {
    this.image = image;
    this.node = node;
  }

  public MetadataImage image() {
    return image;
  }

  NodeConfig node() {
    return node;
  }

  @Override
  public List<String> topics() {
    return image.topics().topicsByName().keySet().stream().sorted().toList();
  }

  @Override
  public Map<Integer, Placement> partitions(String topic) {
    return image.topics().getTopic(topic) instanceof TopicImage found
        ? placements.computeIfAbsent(topic, _ -> placements(found))
        : Map.of();
  }

  /// A running reassignment counts with its original replicas.
  private static Map<Integer, Placement> placements(TopicImage topic) {
    Map<Integer, Placement> partitions = new TreeMap<>();
    topic
        .partitions()
        .forEach((index, it) ->
            partitions.put(
                index,
                new Placement(
                    Replicas.toList(Replicas.copyWithout(it.replicas, it.addingReplicas)),
                    it.hasLeader())));
    return partitions;
  }

  @Override
  public Map<String, String> overrides(ConfigResource resource) {
    return image.configs().configMapForResource(resource);
  }

  @Override
  public @Nullable String inherited(ConfigResource resource, String key) {
    return switch (resource.type()) {
      case TOPIC -> setting(Resources.broker(node.nodeId()), key);
      case BROKER -> resource.isDefault() ? staticDefault(key) : setting(Resources.CLUSTER, key);
      case GROUP, CLIENT_METRICS, BROKER_LOGGER, UNKNOWN -> null;
    };
  }

  private @Nullable String staticDefault(String key) {
    if (AddedTopicSettings.KEYS.get(key) instanceof ConfigDef.ConfigKey added) {
      return node.properties().getOrDefault(key, String.valueOf(added.defaultValue));
    }
    if (staticDefaults == null) {
      staticDefaults = node.values().topicDefaults();
    }
    Object value = staticDefaults.get(key);
    return ConfigDef.convertToString(
        value, value instanceof List ? ConfigDef.Type.LIST : ConfigDef.Type.STRING);
  }

  @Override
  public List<String> protectedTopics() {
    if (protectedTopics == null) {
      protectedTopics =
          configured(ConfigResource.Type.TOPIC)
              .filter(it -> AddedTopicSettings.requiresConsent(overrides(it)))
              .map(ConfigResource::name)
              .sorted()
              .toList();
    }
    return protectedTopics;
  }

  private Stream<ConfigResource> configured(ConfigResource.Type type) {
    return image.configs().resourceData().keySet().stream().filter(it -> it.type() == type);
  }

  @Override
  public @Nullable String region(int broker) {
    return Rack.regionOfBroker(image.cluster().broker(broker));
  }

  @Override
  public short featureLevel(String feature) {
    return feature.equals(MetadataVersion.FEATURE_NAME)
        ? image.features().metadataVersion().map(MetadataVersion::featureLevel).orElse((short) 0)
        : image.features().finalizedVersions().getOrDefault(feature, (short) 0);
  }

  @Override
  public boolean initializesAddedPartitions() {
    return ModuleKeys.initializesAddedPartitions(node.properties())
        && Capability.INITIAL_OFFSETS.refusal(image, _ -> true).isEmpty()
        && !Leaders.coordinators(image).containsValue(Leaders.NONE);
  }

  @Override
  public boolean allBrokersSync() {
    return image.cluster().brokers().values().stream().allMatch(Capability.SYNCED_WRITES::isIn);
  }

  @Override
  public String topicId(String topic) {
    return image.topics().getTopic(topic) instanceof TopicImage known ? known.id().toString() : "";
  }

  @Override
  public List<Integer> stoppedBrokers() {
    return image.cluster().brokers().values().stream()
        .filter(BrokerRegistration::fenced)
        .map(BrokerRegistration::id)
        .sorted()
        .toList();
  }

  @Override
  public long trashRetentionMs() {
    return FEATURE_SETTINGS.configKeys().get("trash.retention.ms")
            instanceof ConfigDef.ConfigKey key
        ? Long.parseLong(
            node.properties().getOrDefault(key.name, key.defaultValue.toString()).trim())
        : 0;
  }

  @Override
  public @Nullable LinkRole linkRole(String topic) {
    if (!(LinkedTopic.of(image, topic) instanceof LinkedTopic linked)) {
      return sourceRole(topic);
    }
    if (StoredLinks.LINKS.get(image, linked.link()) instanceof StoredLinks.Definition link) {
      return new LinkRole(linked.link(), linked.isMirror(), link.spec().settingsExclude());
    }
    return linked.isMirror() ? new LinkRole(linked.link(), true, List.of()) : null;
  }

  /// Before its first switch, a source has only the registrations of its mirrors.
  private @Nullable LinkRole sourceRole(String topic) {
    if (mirrors == null) {
      mirrors =
          StoredLinks.MIRRORS.values(image).stream().map(StoredLinks.Definition::spec).toList();
    }
    return mirrors.stream()
        .filter(spec -> spec.selectsTopic(topic))
        .findFirst()
        .map(spec -> new LinkRole(spec.name(), false, spec.settingsExclude()))
        .orElse(null);
  }

  @Override
  public long divergedRecords(String sideTopic) {
    if (divergedRecords == null) {
      divergedRecords =
          StoredLinks.TAILS.values(image).stream()
              .collect(
                  Collectors.toMap(
                      LinkReport.SavedTail::sideTopic, LinkReport.SavedTail::records, Long::sum));
    }
    return divergedRecords.getOrDefault(sideTopic, 0L);
  }

  @Override
  public SortedMap<String, String> deadLetterTopics() {
    if (deadLetterTopics == null) {
      SortedMap<String, String> topics = new TreeMap<>();
      configured(ConfigResource.Type.GROUP)
          .forEach(it ->
              topics.put(
                  it.name(), DeadLetterSettings.value(image, it.name(), DeadLetterSettings.TOPIC)));
      topics.values().removeIf(String::isEmpty);
      deadLetterTopics = topics;
    }
    return deadLetterTopics;
  }
}

package io.millrace.admin.change;

import io.millrace.admin.api.ManagementClient;
import io.millrace.admin.api.RequestParser;
import io.millrace.admin.balance.Layout.Placement;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.client.Futures;
import io.millrace.admin.config.ConfigSnapshot;
import io.millrace.admin.group.GroupReader;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.LagReport;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkReport;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.link.LinkStatus;
import io.millrace.admin.report.SharePartitionStatus;
import io.millrace.admin.topic.LogRange;
import io.millrace.metadata.config.DeadLetterSettings;
import io.millrace.metadata.config.Rack;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConfigResourcesOptions;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.jspecify.annotations.Nullable;

/// Reads facts on demand through Kafka's admin API, from Apache Kafka or an earlier release.
/// Neither has a trash or protected topics. Blocks.
final class ClientFacts implements Facts {
  private final Admin admin;
  private final ManagementClient management;
  private final Map<String, Map<Integer, Placement>> placements = new HashMap<>();
  private final Map<ConfigResource, ConfigSnapshot> settings = new HashMap<>();
  private @Nullable Collection<Node> brokers;
  private @Nullable List<LinkStatus> links;
  private @Nullable List<GroupSnapshot> groups;
  private @Nullable SortedMap<String, String> deadLetterTopics;
  private boolean allGroupsRead = true;

  ClientFacts(ManagementClient management) {
    this.admin = management.admin();
    this.management = management;
  }

  Usage usage(Change change) {
    ConfigResource resource = change.resource();
    boolean removes = SettingRules.removesRecords(change, this);
    if (!removes && resource.type() != ConfigResource.Type.GROUP) {
      return Usage.UNKNOWN;
    }

    List<GroupSnapshot> snapshots = removes ? allGroups() : read(List.of(resource.name()));
    Map<TopicPartition, LogRange> ranges =
        removes
            ? ranges(resource.name())
            : LogRange.read(admin, GroupSnapshot.partitions(snapshots));
    Map<String, LagReport.Group> rows = new TreeMap<>();
    snapshots.forEach(it ->
        rows.put(it.id(), LagReport.Group.of(it.id(), it.type(), it.state(), it.progress(ranges))));
    return new Usage(
        ranges,
        rows,
        allGroupsRead,
        change instanceof Configure && !removes ? sharePartitions(resource.name()) : List.of());
  }

  private Map<TopicPartition, LogRange> ranges(String topic) {
    return LogRange.read(
        admin,
        partitions(topic).entrySet().stream()
            .filter(it -> it.getValue().hasLeader())
            .map(it -> new TopicPartition(topic, it.getKey()))
            .toList());
  }

  private List<SharePartitionStatus> sharePartitions(String group) {
    return optional(
            management.read(
                SharePartitionStatus.OPERATION, new SharePartitionStatus.Request(List.of(group))))
        .stream()
        .flatMap(it -> it.brokers().values().stream())
        .flatMap(List::stream)
        .toList();
  }

  private List<GroupSnapshot> allGroups() {
    if (groups == null) {
      var listed =
          optional(
              admin.listGroups(new ListGroupsOptions().timeoutMs(management.timeoutMs())).all());
      allGroupsRead &= listed.isPresent();
      groups = read(GroupReader.consumers(listed.orElse(List.of())));
    }
    return groups;
  }

  private List<GroupSnapshot> read(List<String> ids) {
    return new GroupReader(admin)
        .read(ids, (_, failure) -> allGroupsRead &= failure instanceof GroupIdNotFoundException);
  }

  /// Empty if the broker lacks the request, the user may not send it, or it fails.
  private static <T> Optional<T> optional(KafkaFuture<T> response) {
    try {
      return Optional.of(Futures.get(response));
    } catch (ApiException _) {
      return Optional.empty();
    }
  }

  @Override
  public List<String> topics() {
    return Futures.get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names())
        .stream()
        .sorted()
        .toList();
  }

  @Override
  public Map<Integer, Placement> partitions(String topic) {
    return placements.computeIfAbsent(topic, this::describe);
  }

  private Map<Integer, Placement> describe(String topic) {
    Map<Integer, Placement> partitions = new TreeMap<>();
    for (var it :
        Futures.get(admin.describeTopics(List.of(topic)).topicNameValues(), topic).partitions()) {
      partitions.put(
          it.partition(),
          new Placement(
              it.replicas().stream().map(Node::id).toList(),
              it.leader() != null && !it.leader().isEmpty()));
    }
    return partitions;
  }

  private ConfigSnapshot snapshot(ConfigResource resource) {
    return settings.computeIfAbsent(resource, _ -> ConfigSnapshot.read(admin, resource, true));
  }

  @Override
  public Map<String, String> overrides(ConfigResource resource) {
    ConfigSnapshot snapshot = snapshot(resource);
    Map<String, String> overrides = new HashMap<>();
    for (ConfigEntry entry : snapshot.own().entries()) {
      if (snapshot.override(entry.name()) instanceof String value) {
        overrides.put(entry.name(), value);
      }
    }
    return overrides;
  }

  @Override
  public @Nullable String inherited(ConfigResource resource, String key) {
    return snapshot(resource).inherited(Resources.storedKey(resource, key));
  }

  @Override
  public List<String> protectedTopics() {
    return List.of();
  }

  @Override
  public @Nullable String region(int broker) {
    if (brokers == null) {
      brokers = Futures.get(admin.describeCluster().nodes());
    }
    return brokers.stream()
        .filter(it -> it.id() == broker)
        .findFirst()
        .map(it -> Rack.regionOf(it.rack()))
        .orElse(null);
  }

  @Override
  public short featureLevel(String feature) {
    var range =
        Futures.get(admin.describeFeatures().featureMetadata()).finalizedFeatures().get(feature);
    return range == null ? 0 : range.maxVersionLevel();
  }

  @Override
  public long trashRetentionMs() {
    return 0;
  }

  private List<LinkStatus> links() {
    if (links == null) {
      links =
          optional(
                  management.read(
                      LinkOperations.STATUS,
                      RequestParser.parse(LinkOperations.STATUS.request(), "")))
              .orElse(List.of());
    }
    return links;
  }

  @Override
  public @Nullable LinkRole linkRole(String topic) {
    return links().stream()
        .filter(link -> link.topics().stream().anyMatch(it -> it.topic().equals(topic)))
        .findFirst()
        .map(it ->
            new LinkRole(
                it.link().name(),
                it.state().fetches() || it.state() == LinkState.PAUSED,
                it.link().settingsExclude()))
        .orElse(null);
  }

  @Override
  public long divergedRecords(String sideTopic) {
    if (!sideTopic.endsWith(LinkReport.SIDE_TOPIC_SUFFIX)) {
      return 0;
    }
    return links().stream()
        .flatMap(link ->
            optional(
                    management.read(
                        LinkOperations.REPORT, new LinkOperations.LinkName(link.link().name())))
                .stream()
                .flatMap(report -> report.tails().stream())
                .filter(tail -> !tail.clusterId().equals(link.remoteClusterId())))
        .filter(tail -> tail.sideTopic().equals(sideTopic))
        .mapToLong(LinkReport.SavedTail::records)
        .sum();
  }

  @Override
  public SortedMap<String, String> deadLetterTopics() {
    if (deadLetterTopics == null) {
      SortedMap<String, String> topics = new TreeMap<>();
      Set<ConfigResource> candidates =
          new HashSet<>(
              optional(
                      admin
                          .listConfigResources(
                              Set.of(ConfigResource.Type.GROUP), new ListConfigResourcesOptions())
                          .all())
                  .orElse(List.of()));
      allGroups().stream()
          .filter(it -> it.type() == GroupType.SHARE)
          .forEach(it -> candidates.add(Resources.group(it.id())));
      for (ConfigResource group : candidates) {
        if (overrides(group).get(DeadLetterSettings.TOPIC) instanceof String topic
            && !topic.isBlank()) {
          topics.put(group.name(), topic.trim());
        }
      }
      deadLetterTopics = topics;
    }
    return deadLetterTopics;
  }
}

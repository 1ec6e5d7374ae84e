package io.millrace.toolkit.tier;

import io.millrace.metadata.controller.TopicOrigin;
import io.millrace.tiering.store.Owner;
import io.millrace.tiering.store.PartitionManifest;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.jspecify.annotations.Nullable;

/// What the restore of one topic does.
///
/// @param config the settings that the new topic gets
public record RestorePlan(
    StoredTopic topic,
    TopicOrigin origin,
    short replicas,
    RestoredSettings settings,
    Map<String, String> config,
    boolean drill) {

  /// @param replicas null for the former replication factor
  public static RestorePlan of(
      StoredTopic topic,
      TopicOrigin origin,
      @Nullable Short replicas,
      Map<String, String> overrides,
      Map<String, String> newDefaults,
      boolean drill) {
    RestoredSettings settings = new RestoredSettings(topic.newest().orElseThrow(), overrides);
    short factor = replicas == null ? (short) settings.manifest().replicas() : replicas;
    return new RestorePlan(
        topic, origin, factor, settings, settings.forCluster(newDefaults, factor), drill);
  }

  /// A copy with the owner's cluster id would pass for the owner on any broker that is later
  /// started without `tier.read.only`.
  public void checkTarget(String clusterId) {
    if (drill && topic.owner().filter(owner -> owner.clusterId().equals(clusterId)).isPresent()) {
      throw CommandFailure.failed(
          "this cluster has the same id as the owner of topic " + name() + ": " + clusterId,
          "for a drill, format the cluster with a new --cluster-id");
    }
  }

  public NewTopic newTopic() {
    Map<String, String> all = new TreeMap<>(config);
    all.put(TopicOrigin.KEY, origin.text());
    return new NewTopic(
            name(), Math.max(topic.partitions().size(), settings.manifest().partitions()), replicas)
        .configs(all);
  }

  public List<String> lines(long nowMs) {
    return Stream.concat(
            Stream.of(
                name() + ": " + ownership(),
                "  settings: "
                    + config.entrySet().stream()
                        .map(Object::toString)
                        .collect(Collectors.joining(" "))),
            topic.manifests().stream()
                .flatMap(each -> warnings(each, nowMs).stream())
                .distinct()
                .map(warning -> "  warning: " + warning))
        .toList();
  }

  public Map<String, Object> toJson(PartitionManifest partition, long nowMs) {
    return Json.object(
        "takeover",
        !drill,
        "owner",
        topic.owner().map(Owner::clusterId).orElse(""),
        "settings",
        config,
        "warnings",
        warnings(partition, nowMs));
  }

  private String name() {
    return settings.manifest().partition().topic();
  }

  private String ownership() {
    return drill
        ? "drill; the store and its owner stay unchanged"
        : topic
            .owner()
            .map(owner ->
                "takeover from cluster "
                    + owner.clusterId()
                    + ", which is fenced: it can no longer store or delete segments of this topic")
            .orElse("takeover from an unknown owner");
  }

  private List<String> warnings(PartitionManifest partition, long nowMs) {
    List<String> warnings = new ArrayList<>();
    if (topic.owner().isEmpty()) {
      warnings.add(
          drill
              ? "the store records no owner: never start a broker of this cluster without tier.read.only=true"
              : "a release that writes no owner records cannot be fenced: the former cluster must never run again");
    }
    settings.unknownWarning().ifPresent(warnings::add);
    settings.retentionWarning(partition, nowMs).ifPresent(warnings::add);
    if (partition.segments().isEmpty() && partition.logStartOffset() > 0) {
      warnings.add(
          partition.partition().topicPartition()
              + " has no remote segment left: it begins at 0, not at "
              + partition.logStartOffset());
    }
    return warnings;
  }
}

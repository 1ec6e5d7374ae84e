package io.millrace.management.review;

import io.millrace.admin.change.Change;
import io.millrace.admin.change.Change.AddPartitions;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Change.DeleteGroup;
import io.millrace.admin.change.Change.DeleteOffsets;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Change.ElectUnclean;
import io.millrace.admin.change.Change.Reassign;
import io.millrace.admin.change.Change.RemoveBroker;
import io.millrace.admin.change.Change.ResetOffsets;
import io.millrace.admin.change.Change.SetFeature;
import io.millrace.admin.change.Change.Trim;
import io.millrace.admin.change.Facts;
import io.millrace.admin.change.Resources;
import io.millrace.admin.change.SettingChange;
import io.millrace.admin.topic.PartitionOffsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.image.TopicImage;
import org.jspecify.annotations.Nullable;

/// Reads the changes in Kafka's requests. Skips invalid parts, which the regular handlers reject.
final class RequestedChanges {
  private RequestedChanges() {}

  static List<Change> of(ApiMessage body, MetadataFacts facts) {
    Stream<? extends Change> changes =
        switch (body) {
          case DeleteTopicsRequestData r ->
              Stream.concat(
                      r.topicNames().stream(),
                      r.topics().stream().map(it -> name(it.name(), it.topicId(), facts)))
                  .distinct()
                  .map(DeleteTopic::new);
          case DeleteRecordsRequestData r ->
              r.topics().stream()
                  .map(topic ->
                      new Trim(
                          topic.name(),
                          toMap(
                              topic.partitions().stream(),
                              it -> it.partitionIndex(),
                              it -> it.offset())));
          case CreatePartitionsRequestData r ->
              r.topics().stream().map(it -> new AddPartitions(it.name(), it.count()));
          case AlterConfigsRequestData r ->
              oncePerResource(
                  facts,
                  r.resources().stream()
                      .map(resource ->
                          Configure.replacing(
                              resource(resource.resourceType(), resource.resourceName()),
                              toMap(
                                  resource.configs().stream().filter(it -> it.value() != null),
                                  it -> it.name(),
                                  it -> it.value()),
                              facts)));
          case IncrementalAlterConfigsRequestData r ->
              oncePerResource(facts, r.resources().stream().map(it -> configure(it, facts)));
          case ElectLeadersRequestData r -> elections(r, facts);
          case AlterPartitionReassignmentsRequestData r ->
              r.topics().stream()
                  .map(topic ->
                      new Reassign(
                          topic.name(),
                          toMap(
                              topic.partitions().stream().filter(it -> it.replicas() != null),
                              it -> it.partitionIndex(),
                              it -> it.replicas())));
          case UpdateFeaturesRequestData r ->
              r.featureUpdates().stream()
                  .map(it -> new SetFeature(it.feature(), it.maxVersionLevel()))
                  .distinct();
          case UnregisterBrokerRequestData r -> Stream.of(new RemoveBroker(r.brokerId()));
          case DeleteGroupsRequestData r -> r.groupsNames().stream().map(DeleteGroup::new);
          case OffsetDeleteRequestData r ->
              Stream.of(
                  new DeleteOffsets(
                      r.groupId(), r.topics().stream().map(it -> it.name()).toList()));
          case DeleteShareGroupOffsetsRequestData r ->
              Stream.of(
                  new DeleteOffsets(
                      r.groupId(), r.topics().stream().map(it -> it.topicName()).toList()));
          case OffsetCommitRequestData r -> {
            Map<TopicPartition, Long> offsets = new TreeMap<>(PartitionOffsets.ORDER);
            for (var topic : r.topics()) {
              String name = name(topic.name(), topic.topicId(), facts);
              topic
                  .partitions()
                  .forEach(it ->
                      offsets.put(
                          new TopicPartition(name, it.partitionIndex()), it.committedOffset()));
            }
            yield Stream.of(new ResetOffsets(r.groupId(), offsets));
          }
          case AlterShareGroupOffsetsRequestData r -> {
            Map<TopicPartition, Long> offsets = new TreeMap<>(PartitionOffsets.ORDER);
            for (var topic : r.topics()) {
              topic
                  .partitions()
                  .forEach(it ->
                      offsets.put(
                          new TopicPartition(topic.topicName(), it.partitionIndex()),
                          it.startOffset()));
            }
            yield Stream.of(new ResetOffsets(r.groupId(), offsets));
          }
          default ->
              throw new IllegalArgumentException("not a reviewed request: " + body.getClass());
        };
    return changes.map(Change.class::cast).toList();
  }

  private static String name(@Nullable String name, Uuid id, MetadataFacts facts) {
    return facts.image().topics().getTopic(id) instanceof TopicImage topic
        ? topic.name()
        : Objects.requireNonNullElse(name, "");
  }

  private static ConfigResource resource(byte type, String name) {
    return new ConfigResource(ConfigResource.Type.forId(type), name);
  }

  /// Bounds the work: a broker's settings are reviewed for each protected topic. The handlers
  /// reject a repeated resource, and the settings of an unknown broker affect nothing.
  private static Stream<Configure> oncePerResource(MetadataFacts facts, Stream<Configure> changes) {
    Set<ConfigResource> brokers = new HashSet<>(List.of(Resources.CLUSTER));
    facts.image().cluster().brokers().keySet().forEach(id -> brokers.add(Resources.broker(id)));
    return toMap(changes, it -> Resources.label(it.resource()), it -> it).values().stream()
        .filter(it ->
            it.resource().type() != ConfigResource.Type.BROKER || brokers.contains(it.resource()));
  }

  private static Configure configure(
      IncrementalAlterConfigsRequestData.AlterConfigsResource resource, Facts facts) {
    return SettingChange.resolve(
        resource(resource.resourceType(), resource.resourceName()),
        resource.configs().stream()
            .map(it ->
                new AlterConfigOp(
                    new ConfigEntry(it.name(), it.value()),
                    AlterConfigOp.OpType.forId(it.configOperation())))
            .filter(it -> it.opType() != null)
            .toList(),
        facts);
  }

  private static Stream<ElectUnclean> elections(ElectLeadersRequestData request, Facts facts) {
    if (request.electionType() != ElectionType.UNCLEAN.value) {
      return Stream.empty();
    }
    return request.topicPartitions() == null
        ? facts.topics().stream()
            .map(topic -> new ElectUnclean(topic, List.copyOf(facts.partitions(topic).keySet())))
        : request.topicPartitions().stream()
            .map(it -> new ElectUnclean(it.topic(), it.partitions()));
  }

  private static <T, K extends Comparable<K>, V> Map<K, V> toMap(
      Stream<T> items, Function<T, K> key, Function<T, V> value) {
    return items.collect(Collectors.toMap(key, value, (_, last) -> last, TreeMap::new));
  }
}

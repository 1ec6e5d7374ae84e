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
import io.millrace.admin.change.Resources;
import io.millrace.admin.change.SettingChange;
import io.millrace.admin.change.Usage;
import io.millrace.admin.topic.PartitionOffsets;
import io.millrace.management.audit.AuditedChange;
import io.millrace.management.audit.UnreviewedChanges;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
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

/// Decodes the changes in a Kafka request, for both the review and the audit log.
final class RequestedChanges {

  private final MetadataFacts facts;
  private final List<AuditedChange> audited = new ArrayList<>();
  private final List<Change> reviewed = new ArrayList<>();

  /// By resource or feature, so that a request cannot repeat an expensive review.
  private final Map<String, Change> reviewedOnce = new LinkedHashMap<>();

  private boolean validateOnly;

  RequestedChanges(ApiMessage body, MetadataFacts facts) {
    this.facts = facts;
    decode(body);
    reviewed.addAll(reviewedOnce.values());
  }

  /// One for each resource as the request names it. Empty for a dry run.
  List<AuditedChange> audited() {
    return validateOnly ? List.of() : audited;
  }

  /// The changes whose former values only a group coordinator has.
  List<Change> ofOffsets() {
    return reviewed.stream()
        .filter(it -> it instanceof ResetOffsets || it instanceof DeleteOffsets)
        .toList();
  }

  /// [#audited] with the former offsets of [#ofOffsets]. Such a request has no other change.
  List<AuditedChange> audited(Usage usage) {
    Change change = ofOffsets().getFirst();
    return List.of(
        audited
            .getFirst()
            .withBefore(
                Stream.ofNullable(usage.groups().get(change.resource().name()))
                    .flatMap(group -> group.partitions().stream())
                    .filter(it ->
                        it.committed() != null
                            && affects(change, new TopicPartition(it.topic(), it.partition())))
                    .map(it -> it.topic() + "-" + it.partition() + "=" + it.committed())));
  }

  private static boolean affects(Change change, TopicPartition partition) {
    return (change instanceof ResetOffsets reset && reset.offsets().containsKey(partition))
        || (change instanceof DeleteOffsets(var _, var topics)
            && topics.contains(partition.topic()));
  }

  /// Omits invalid parts, which the regular handlers reject.
  List<Change> reviewed() {
    return reviewed;
  }

  private void decode(ApiMessage body) {
    switch (body) {
      case DeleteTopicsRequestData r -> {
        r.topicNames().forEach(name -> deleteTopic(name, Uuid.ZERO_UUID));
        r.topics().forEach(it -> deleteTopic(it.name(), it.topicId()));
      }
      case DeleteRecordsRequestData r -> {
        for (var topic : r.topics()) {
          Map<Integer, Long> offsets = new TreeMap<>();
          topic.partitions().forEach(it -> offsets.put(it.partitionIndex(), it.offset()));
          add(new Trim(topic.name(), offsets), "records " + offsets);
        }
      }
      case CreatePartitionsRequestData r -> {
        validateOnly = r.validateOnly();
        for (var topic : r.topics()) {
          add(new AddPartitions(topic.name(), topic.count()), "partitions=" + topic.count());
          noteBefore(Stream.of("partitions=" + facts.partitions(topic.name()).size()));
        }
      }
      case AlterConfigsRequestData r -> {
        validateOnly = r.validateOnly();
        r.resources().forEach(this::replaceSettings);
      }
      case IncrementalAlterConfigsRequestData r -> {
        validateOnly = r.validateOnly();
        r.resources().forEach(this::alterSettings);
      }
      case ElectLeadersRequestData r -> elect(r);
      case AlterPartitionReassignmentsRequestData r -> {
        for (var topic : r.topics()) {
          Map<Integer, List<Integer>> replicas = new TreeMap<>();
          topic.partitions().stream()
              .filter(it -> it.replicas() != null)
              .forEach(it -> replicas.put(it.partitionIndex(), it.replicas()));
          add(new Reassign(topic.name(), replicas), "replicas " + replicas);
          noteBefore(
              facts.partitions(topic.name()).entrySet().stream()
                  .filter(it -> replicas.containsKey(it.getKey()))
                  .map(it -> it.getKey() + "=" + it.getValue().replicas()));
        }
      }
      case UpdateFeaturesRequestData r -> {
        validateOnly = r.validateOnly();
        for (var update : r.featureUpdates()) {
          String level = update.feature() + "=" + update.maxVersionLevel();
          audited.add(AuditedChange.of("CLUSTER", null, level));
          noteBefore(Stream.of(update.feature() + "=" + facts.featureLevel(update.feature())));
          reviewedOnce.put(level, new SetFeature(update.feature(), update.maxVersionLevel()));
        }
      }
      case UnregisterBrokerRequestData r -> add(new RemoveBroker(r.brokerId()), null);
      case DeleteGroupsRequestData r ->
          r.groupsNames().forEach(it -> add(new DeleteGroup(it), null));
      case OffsetDeleteRequestData r ->
          deleteOffsets(r.groupId(), r.topics().stream().map(it -> it.name()));
      case DeleteShareGroupOffsetsRequestData r ->
          deleteOffsets(r.groupId(), r.topics().stream().map(it -> it.topicName()));
      case OffsetCommitRequestData r -> commit(r);
      case AlterShareGroupOffsetsRequestData r -> resetShareGroup(r);
      case AlterClientQuotasRequestData r -> {
        validateOnly = r.validateOnly();
        r.entries()
            .forEach(it -> audited.add(UnreviewedChanges.quota(it, facts.image().clientQuotas())));
      }
      case AlterUserScramCredentialsRequestData r ->
          audited.addAll(UnreviewedChanges.users(r, facts.image().scram()));
      default -> audited.addAll(UnreviewedChanges.asked(body));
    }
  }

  private void add(Change change, @Nullable String detail) {
    audit(change.resource(), detail);
    reviewed.add(change);
  }

  private void audit(ConfigResource resource, @Nullable String detail) {
    audited.add(AuditedChange.of(resource.type().name(), resource.name(), detail));
  }

  /// Adds the former values to the last change.
  private void noteBefore(Stream<String> values) {
    audited.add(audited.removeLast().withBefore(values));
  }

  private void deleteTopic(@Nullable String name, Uuid id) {
    audit(Resources.topic(name == null ? id.toString() : name), null);
    reviewedOnce.computeIfAbsent(topicName(name, id), DeleteTopic::new);
  }

  private void deleteOffsets(String group, Stream<String> topics) {
    add(new DeleteOffsets(group, topics.toList()), "offsets");
  }

  private void commit(OffsetCommitRequestData request) {
    Map<TopicPartition, Long> offsets = new TreeMap<>(PartitionOffsets.ORDER);
    for (var topic : request.topics()) {
      String name = topicName(topic.name(), topic.topicId());
      for (var it : topic.partitions()) {
        offsets.put(new TopicPartition(name, it.partitionIndex()), it.committedOffset());
      }
    }
    add(new ResetOffsets(request.groupId(), offsets), "offsets " + offsets);
  }

  private void resetShareGroup(AlterShareGroupOffsetsRequestData request) {
    Map<TopicPartition, Long> offsets = new TreeMap<>(PartitionOffsets.ORDER);
    for (var topic : request.topics()) {
      for (var it : topic.partitions()) {
        offsets.put(new TopicPartition(topic.topicName(), it.partitionIndex()), it.startOffset());
      }
    }
    add(new ResetOffsets(request.groupId(), offsets), "offsets " + offsets);
  }

  private void elect(ElectLeadersRequestData request) {
    boolean unclean = request.electionType() == ElectionType.UNCLEAN.value;
    if (request.topicPartitions() == null) {
      audited.add(AuditedChange.of("CLUSTER", null, "leaders"));
      for (String topic : unclean ? facts.topics() : List.<String>of()) {
        reviewed.add(new ElectUnclean(topic, List.copyOf(facts.partitions(topic).keySet())));
      }
    } else if (unclean) {
      request
          .topicPartitions()
          .forEach(it -> add(new ElectUnclean(it.topic(), it.partitions()), "leaders"));
    } else {
      request.topicPartitions().forEach(it -> audit(Resources.topic(it.topic()), "leaders"));
    }
  }

  private void replaceSettings(AlterConfigsRequestData.AlterConfigsResource request) {
    Map<String, String> values = new TreeMap<>();
    request.configs().stream()
        .filter(it -> it.value() != null)
        .forEach(it -> values.put(it.name(), it.value()));
    ConfigResource resource = resource(request.resourceType(), request.resourceName());
    configure(Configure.replacing(resource, values, facts));
  }

  private void alterSettings(IncrementalAlterConfigsRequestData.AlterConfigsResource request) {

    List<AlterConfigOp> operations = new ArrayList<>();
    for (var config : request.configs()) {

      if (AlterConfigOp.OpType.forId(config.configOperation())
          instanceof AlterConfigOp.OpType type) {
        operations.add(new AlterConfigOp(new ConfigEntry(config.name(), config.value()), type));
      }
    }
    ConfigResource resource = resource(request.resourceType(), request.resourceName());
    configure(SettingChange.resolve(resource, operations, facts));
  }

  /// The settings of an unknown broker affect nothing.
  private void configure(Configure change) {
    ConfigResource resource = change.resource();
    boolean broker = resource.type() == ConfigResource.Type.BROKER;
    audited.add(AuditedSettings.of(change, facts));
    if (!broker
        || resource.isDefault()
        || facts.image().cluster().brokers().keySet().stream()
            .map(Resources::broker)
            .anyMatch(resource::equals)) {
      reviewedOnce.put(Resources.label(resource), change);
    }
  }

  private String topicName(@Nullable String name, Uuid id) {
    return facts.image().topics().getTopic(id) instanceof TopicImage topic
        ? topic.name()
        : Objects.requireNonNullElse(name, "");
  }

  private static ConfigResource resource(byte type, String name) {
    return new ConfigResource(ConfigResource.Type.forId(type), name);
  }
}

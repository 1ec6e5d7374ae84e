package io.millrace.admin.change;

import io.millrace.admin.config.ConfigChange;
import io.millrace.admin.group.OffsetReset;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.topic.RecordDeletion;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;

/// A change of one resource that can lose data or a guarantee.
public sealed interface Change {
  /// The changed topic, group or broker. The broker without a name is the whole cluster.
  ConfigResource resource();

  /// The ACL that the change requires on its resource. ALTER on the cluster if it is empty.
  default Optional<AclOperation> permission() {
    return switch (this) {
      case DeleteTopic _, Trim _, DeleteOffsets _, DeleteGroup _ ->
          Optional.of(AclOperation.DELETE);
      case Configure _ -> Optional.of(AclOperation.ALTER_CONFIGS);
      case AddPartitions _ -> Optional.of(AclOperation.ALTER);
      case ResetOffsets _ -> Optional.of(AclOperation.READ);
      case ElectUnclean _, Reassign _, SetFeature _, RemoveBroker _ -> Optional.empty();
    };
  }

  /// A risk to the changed resource.
  default Risk risk(Risk.Kind kind, String detail) {
    return Risk.of(kind, Resources.label(resource()), detail);
  }

  sealed interface OfTopic extends Change {
    String topic();

    @Override
    default ConfigResource resource() {
      return Resources.topic(topic());
    }
  }

  sealed interface OfGroup extends Change {
    String group();

    /// Whether the group's offset in this partition is removed or replaced.
    boolean covers(TopicPartition partition);

    @Override
    default ConfigResource resource() {
      return Resources.group(group());
    }
  }

  record DeleteTopic(String topic) implements OfTopic {}

  /// @param offsets the new log start offsets by partition; -1 for the high watermark
  record Trim(String topic, Map<Integer, Long> offsets) implements OfTopic {
    /// Omits the partitions that have nothing to delete.
    public static Trim of(String topic, RecordDeletion deletion) {
      Map<Integer, Long> offsets = new TreeMap<>();
      deletion.partitions().stream()
          .filter(it -> it.partition().topic().equals(topic) && it.records() > 0)
          .forEach(it -> offsets.put(it.partition().partition(), it.to()));
      return new Trim(topic, offsets);
    }
  }

  /// @param count including the existing partitions
  record AddPartitions(String topic, int count) implements OfTopic {}

  record ElectUnclean(String topic, List<Integer> partitions) implements OfTopic {}

  record Reassign(String topic, Map<Integer, List<Integer>> replicas) implements OfTopic {}

  record Configure(ConfigResource resource, Map<String, String> set, List<String> unset)
      implements Change {
    /// AlterConfigs, which also removes the overrides that it omits.
    public static Configure replacing(
        ConfigResource resource, Map<String, String> values, Facts facts) {
      return new Configure(
          resource,
          values,
          facts.overrides(resource).keySet().stream()
              .filter(key -> !values.containsKey(key))
              .sorted()
              .toList());
    }

    /// Omits the values of broker settings that no rule reads, since they may be secrets.
    public static Configure of(ConfigChange change) {
      var result = new Configure(change.resource(), new TreeMap<>(), new ArrayList<>());
      for (AlterConfigOp operation : change.operations()) {
        ConfigEntry entry = operation.configEntry();
        if (entry.value() == null) {
          result.unset.add(entry.name());
        } else if (change.resource().type() != ConfigResource.Type.BROKER
            || Resources.isTopicDefault(entry.name())) {
          result.set.put(entry.name(), entry.value());
        }
      }
      return result;
    }
  }

  record ResetOffsets(String group, Map<TopicPartition, Long> offsets) implements OfGroup {
    public static ResetOffsets of(OffsetReset reset) {
      Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
      reset.moves().forEach(move -> offsets.put(move.partition(), move.to()));
      return new ResetOffsets(reset.group().id(), offsets);
    }

    public List<String> topics() {
      return offsets.keySet().stream().map(TopicPartition::topic).distinct().toList();
    }

    @Override
    public boolean covers(TopicPartition partition) {
      return offsets.containsKey(partition);
    }
  }

  record DeleteOffsets(String group, List<String> topics) implements OfGroup {
    @Override
    public boolean covers(TopicPartition partition) {
      return topics.contains(partition.topic());
    }
  }

  record DeleteGroup(String group) implements OfGroup {
    @Override
    public boolean covers(TopicPartition partition) {
      return true;
    }
  }

  record SetFeature(String feature, short level) implements Change {
    @Override
    public ConfigResource resource() {
      return Resources.CLUSTER;
    }
  }

  record RemoveBroker(int id) implements Change {
    @Override
    public ConfigResource resource() {
      return Resources.broker(id);
    }
  }
}

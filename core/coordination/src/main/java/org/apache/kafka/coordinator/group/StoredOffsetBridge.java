package org.apache.kafka.coordinator.group;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Reads a shard's latest committed offset. Its public methods withhold that offset while a
/// transaction has a pending one.
public final class StoredOffsetBridge {
  private static final VarHandle MANAGER =
      field(GroupCoordinatorShard.class, "offsetMetadataManager");
  private static final VarHandle OFFSETS = field(OffsetMetadataManager.class, "offsets");
  private static final VarHandle BY_GROUP = field(OFFSETS.varType(), "offsetsByGroup");

  private StoredOffsetBridge() {}

  public static @Nullable OffsetAndMetadata get(
      GroupCoordinatorShard shard, String group, TopicPartition id) {
    return ((OffsetMetadataManager) MANAGER.get(shard)).offset(group, id.topic(), id.partition());
  }

  /// By topic and partition. The caller must not modify it.
  @SuppressWarnings("unchecked") // The field's declared type.
  public static Map<String, Map<Integer, OffsetAndMetadata>> ofGroup(
      GroupCoordinatorShard shard, String group) {
    var all =
        (Map<String, Map<String, Map<Integer, OffsetAndMetadata>>>)
            BY_GROUP.get(OFFSETS.get(MANAGER.get(shard)));
    return all.getOrDefault(group, Map.of());
  }

  private static VarHandle field(Class<?> owner, String name) {
    try {
      return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
          .unreflectVarHandle(owner.getDeclaredField(name));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Unsupported version of kafka-group-coordinator", e);
    }
  }
}

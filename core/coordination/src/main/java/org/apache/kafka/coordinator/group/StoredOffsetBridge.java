package org.apache.kafka.coordinator.group;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Reads a shard's latest committed offset. Its public methods withhold that offset while a
/// transaction has a pending one.
public final class StoredOffsetBridge {
  private static final VarHandle OFFSETS = findOffsets();

  private StoredOffsetBridge() {}

  public static @Nullable OffsetAndMetadata get(
      GroupCoordinatorShard shard, String group, TopicPartition id) {
    return ((OffsetMetadataManager) OFFSETS.get(shard)).offset(group, id.topic(), id.partition());
  }

  private static VarHandle findOffsets() {
    try {
      return MethodHandles.privateLookupIn(GroupCoordinatorShard.class, MethodHandles.lookup())
          .findVarHandle(
              GroupCoordinatorShard.class, "offsetMetadataManager", OffsetMetadataManager.class);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Unsupported version of kafka-group-coordinator", e);
    }
  }
}

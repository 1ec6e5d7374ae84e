package io.millrace.replication.hosted;

import io.millrace.replication.partition.Partition;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.jspecify.annotations.Nullable;

/// A topic of which this broker has at least one partition. Immutable.
public final class HostedTopic {

  private final String name;
  private final Uuid id;
  private final long ordinal;
  private final byte[] nameBytes;
  private final boolean internal;
  private final @Nullable Partition[] partitions;

  HostedTopic(String name, Uuid id, long ordinal, @Nullable Partition[] partitions) {
    this.name = name;
    this.id = id;
    this.ordinal = ordinal;
    this.nameBytes = name.getBytes(StandardCharsets.UTF_8);
    this.internal = Topic.isInternal(name);
    this.partitions = partitions;
  }

  public String name() {
    return name;
  }

  public Uuid id() {
    return id;
  }

  /// The name in UTF-8, to be written into answers; not to be changed.
  public byte[] nameBytes() {
    return nameBytes;
  }

  /// Whether the cluster itself writes it.
  public boolean isInternal() {
    return internal;
  }

  /// The partition if this broker has it, else null.
  public @Nullable Partition partition(int index) {
    return index >= 0 && index < partitions.length ? partitions[index] : null;
  }

  /// One more than the highest index that this broker has.
  public int bound() {
    return partitions.length;
  }

  /// Its position in [TopicTable#topics].
  long ordinal() {
    return ordinal;
  }

  HostedTopic with(int index, @Nullable Partition partition) {
    @Nullable Partition[] copy = Arrays.copyOf(partitions, Math.max(partitions.length, index + 1));
    copy[index] = partition;
    return new HostedTopic(name, id, ordinal, copy);
  }

  boolean isEmpty() {
    for (Partition partition : partitions) {
      if (partition != null) {
        return false;
      }
    }
    return true;
  }
}

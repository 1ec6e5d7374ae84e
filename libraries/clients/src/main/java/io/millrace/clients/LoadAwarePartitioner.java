package io.millrace.clients;

import java.util.Map;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.common.Cluster;
import org.jspecify.annotations.Nullable;

/// Sends records without a key to the partition that got the fewest bytes from this producer. So
/// they fill up what busy keys leave empty.
///
/// Order: records with a key lie where the Java client puts them, in order. Records without a key
/// have no order over partitions, as ever.
public class LoadAwarePartitioner implements Partitioner {

  /// What a record takes beside its key and value.
  private static final int OVERHEAD_BYTES = 10;

  private final PartitionLoad load = new PartitionLoad();

  @Override
  public void configure(Map<String, ?> configs) {}

  @Override
  public final int partition(
      String topic,
      @Nullable Object key,
      byte @Nullable [] keyBytes,
      @Nullable Object value,
      byte @Nullable [] valueBytes,
      Cluster cluster) {
    long bytes = OVERHEAD_BYTES + (valueBytes == null ? 0L : valueBytes.length);
    if (keyBytes == null) {
      return load.choose(topic, cluster, bytes);
    }
    int partitions = cluster.partitionsForTopic(topic).size();
    int partition = place(topic, keyBytes, partitions);
    load.add(topic, partition, partitions, bytes + keyBytes.length);
    return partition;
  }

  /// Where a record with a key goes.
  int place(String topic, byte[] key, int partitions) {
    return KeyHash.partition(key, partitions);
  }

  @Override
  public void close() {}
}

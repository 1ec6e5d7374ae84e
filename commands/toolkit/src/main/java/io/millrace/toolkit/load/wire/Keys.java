package io.millrace.toolkit.load.wire;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.utils.Utils;

/// The keys `key-0000000`, `key-0000001` and so on, each in the partition that Kafka's Java
/// producer would choose. Immutable.
public final class Keys {
  public static final int MAX_COUNT = 10_000_000;
  static final int BYTES = 11;
  private static final byte[] PREFIX = {'k', 'e', 'y', '-'};

  private final int[] partitionByKey;
  private final int[][] keysByPartition;

  public Keys(int count, int partitions) {
    partitionByKey = new int[count];
    int[] sizes = new int[partitions];
    ByteBuffer text = ByteBuffer.allocate(BYTES);
    for (int key = 0; key < count; key++) {
      put(text.clear(), key);
      partitionByKey[key] = Utils.toPositive(Utils.murmur2(text.array())) % partitions;
      sizes[partitionByKey[key]]++;
    }
    keysByPartition = Arrays.stream(sizes).mapToObj(int[]::new).toArray(int[][]::new);
    for (int key = 0; key < count; key++) {
      int partition = partitionByKey[key];
      keysByPartition[partition][--sizes[partition]] = key;
    }
  }

  /// The partition of a random key, so that few keys load the partitions unevenly.
  int randomPartition(RandomGenerator random) {
    return partitionByKey[random.nextInt(partitionByKey.length)];
  }

  /// Writes the key of this partition that `hash` selects.
  void write(ByteBuffer out, int partition, int hash) {
    int[] keys = keysByPartition[partition];
    put(out, keys[Math.floorMod(hash, keys.length)]);
  }

  private static void put(ByteBuffer out, int key) {
    out.put(PREFIX);
    for (int unit = MAX_COUNT / 10; unit > 0; unit /= 10) {
      out.put((byte) ('0' + key / unit % 10));
    }
  }
}

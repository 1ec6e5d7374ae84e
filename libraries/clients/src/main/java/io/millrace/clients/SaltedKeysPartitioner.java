package io.millrace.clients;

import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/// Spreads the keys that `millrace.salted.keys` names over several partitions each, at random. For
/// a key that is too much for one partition; where several busy keys lie together,
/// [PinnedKeysPartitioner] keeps their order.
///
/// Other keys go where the Java client puts them. Records without a key go as
/// [LoadAwarePartitioner] sends them.
///
/// Order: lost for the salted keys. [SaltedOrder] restores it by timestamps. Compaction keeps the
/// last record of a salted key in each of its partitions.
public final class SaltedKeysPartitioner extends LoadAwarePartitioner {

  private @Nullable SaltedKeys salted;

  @Override
  public void configure(Map<String, ?> configs) {
    salted = new SaltedKeys(configs);
  }

  @Override
  int place(String topic, byte[] key, int partitions) {
    SaltedKeys known = salted;
    if (known == null) {
      throw new ConfigException(SaltedKeys.KEYS + " was not configured");
    }
    if (!known.contains(key)) {
      return super.place(topic, key, partitions);
    }
    int[] own = known.partitions(key, partitions);
    // Turns would fall in step with keys that alternate, and with clients that ask twice a batch.
    return own[ThreadLocalRandom.current().nextInt(own.length)];
  }
}

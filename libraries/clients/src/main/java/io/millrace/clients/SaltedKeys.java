package io.millrace.clients;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigException;

/// Which keys are salted, and over which partitions each is spread. Producers and consumers need
/// the same settings.
public final class SaltedKeys {

  /// Names the keys, with commas between them. Bytes that are no text, commas and `%` are `%XX`.
  public static final String KEYS = "millrace.salted.keys";

  /// Over how many partitions each is spread; 2 by default.
  public static final String PARTITIONS = "millrace.salted.partitions";

  private final Set<ByteBuffer> keys = new HashSet<>();
  private final int spread;

  /// @param configs of the producer or consumer
  public SaltedKeys(Map<String, ?> configs) {
    Object names = configs.get(KEYS);
    if (names == null || names.toString().trim().isEmpty()) {
      throw new ConfigException(KEYS + " is missing: the keys to spread, with commas between them");
    }
    for (String name : names.toString().split(",")) {
      try {
        keys.add(KeyText.bytes(name.trim()));
      } catch (IllegalArgumentException e) {
        throw new ConfigException(KEYS, names, String.valueOf(e.getMessage()));
      }
    }
    Object count = configs.get(PARTITIONS);
    try {
      spread = count == null ? 2 : Integer.parseInt(count.toString().trim());
    } catch (NumberFormatException e) {
      throw new ConfigException(PARTITIONS, count, "is not a number");
    }
    if (spread < 2) {
      throw new ConfigException(PARTITIONS, count, "must be 2 or more");
    }
  }

  /// Whether a key is one of them.
  public boolean contains(byte[] key) {
    return keys.contains(ByteBuffer.wrap(key));
  }

  /// The partitions that a salted key lies in: where the Java client puts it, and others at even
  /// distances from there.
  ///
  /// @param partitions how many the topic has
  public int[] partitions(byte[] key, int partitions) {
    int[] chosen = new int[Math.min(spread, partitions)];
    int first = KeyHash.partition(key, partitions);
    for (int i = 0; i < chosen.length; i++) {
      chosen[i] = (first + i * (partitions / chosen.length)) % partitions;
    }
    return chosen;
  }
}

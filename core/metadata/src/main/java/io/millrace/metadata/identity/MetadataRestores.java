package io.millrace.metadata.identity;

import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.Put;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.apache.kafka.image.MetadataImage;

/// Counts how often the cluster's metadata was restored. The first node that detects a restore
/// records it, which informs the brokers whose own files show nothing.
///
/// Restored settings may delete records that the lost settings kept. Retention and compaction
/// therefore pause until an operator sets [#CONFIRMED] to the count, for all brokers.
public final class MetadataRestores {
  public static final String CONFIRMED = "metadata.restore.confirmed";

  private static final MetadataTable<String, Integer> TABLE =
      MetadataTable.of(TableRegistry.RESTORES, Codec.STRING, Codec.INT);
  private static final String KEY = "count";
  private static final ConfigResource ALL_BROKERS =
      new ConfigResource(ConfigResource.Type.BROKER, "");

  private MetadataRestores() {}

  public static int count(MetadataImage image) {
    return TABLE.getOrDefault(image, KEY, 0);
  }

  public static boolean isUnconfirmed(MetadataImage image) {
    return TABLE.get(image, KEY) instanceof Integer count
        && !count
            .toString()
            .equals(image.configs().configMapForResource(ALL_BROKERS).get(CONFIRMED));
  }

  /// Empty if the image has reached the count.
  public static List<Put> raise(MetadataImage image, int count) {
    return count(image) < count ? List.of(TABLE.put(image, KEY, count)) : List.of();
  }

  /// Sets the count unconditionally.
  public static ConfigRecord toRecord(int count) {
    return TABLE.put(KEY, count).toRecord();
  }
}

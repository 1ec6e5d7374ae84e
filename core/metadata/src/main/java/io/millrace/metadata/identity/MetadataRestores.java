package io.millrace.metadata.identity;

import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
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

  private static final String TABLE = "restores";
  private static final String KEY = "count";
  private static final ConfigResource ALL_BROKERS =
      new ConfigResource(ConfigResource.Type.BROKER, "");

  private MetadataRestores() {}

  public static int count(MetadataImage image) {
    return LinkStore.get(image, TABLE, KEY) instanceof String count ? Integer.parseInt(count) : 0;
  }

  public static boolean isUnconfirmed(MetadataImage image) {
    return LinkStore.get(image, TABLE, KEY) instanceof String count
        && !count.equals(image.configs().configMapForResource(ALL_BROKERS).get(CONFIRMED));
  }

  /// Empty if the image has reached the count.
  public static List<LinkUpdate.Put> raise(MetadataImage image, int count) {
    return count(image) < count
        ? List.of(LinkUpdate.Put.of(image, TABLE, KEY, Integer.toString(count)))
        : List.of();
  }

  /// Sets the count unconditionally.
  public static ConfigRecord toRecord(int count) {
    return new ConfigRecord()
        .setResourceType(ConfigResource.Type.TOPIC.id())
        .setResourceName(LinkStore.storedName(TABLE))
        .setName(LinkStore.storedName(KEY))
        .setValue(Integer.toString(count));
  }
}

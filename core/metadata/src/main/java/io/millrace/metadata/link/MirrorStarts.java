package io.millrace.metadata.link;

import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.PartitionKey;
import io.millrace.metadata.table.TableRegistry;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;

/// The log start offsets of a two-way link's mirrors, for group coordinators on any broker.
public final class MirrorStarts {
  private MirrorStarts() {}

  /// The offsets above 0.
  public static MetadataTable<PartitionKey, Long> table(String link) {
    return MetadataTable.of(TableRegistry.MIRROR_STARTS, PartitionKey.CODEC, Codec.LONG)
        .within(link);
  }

  public static long get(MetadataImage image, String link, Uuid topicId, int partition) {
    return table(link).getOrDefault(image, new PartitionKey(topicId, partition), 0L);
  }
}

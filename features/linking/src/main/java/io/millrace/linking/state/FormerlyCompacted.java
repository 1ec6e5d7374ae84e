package io.millrace.linking.state;

import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// The topics that were compacted when a link changed their `cleanup.policy`. A replica's cleaner
/// checkpoint does not show that if the log was copied, or was compacted in tiered storage.
public final class FormerlyCompacted {
  /// By topic id.
  private static final MetadataTable<Uuid, Boolean> TABLE =
      MetadataTable.of(TableRegistry.FORMERLY_COMPACTED, Codec.UUID, Codec.BOOLEAN);

  private FormerlyCompacted() {}

  public static boolean contains(MetadataImage image, String name) {
    return image.topics().getTopic(name) instanceof TopicImage topic
        && TABLE.contains(image, topic.id());
  }

  public static LinkUpdate add(MetadataImage image, TopicImage topic) {
    return LinkUpdate.of(TABLE.put(image, topic.id(), true));
  }
}

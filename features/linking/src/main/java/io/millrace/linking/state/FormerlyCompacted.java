package io.millrace.linking.state;

import io.millrace.metadata.link.LinkStore;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.metadata.link.LinkUpdate.Put;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// The topics that were compacted when a link changed their `cleanup.policy`. A replica's cleaner
/// checkpoint does not show that if the log was copied, or was compacted in tiered storage.
public final class FormerlyCompacted {
  /// By topic id.
  public static final String TABLE = "formerly-compacted";

  private FormerlyCompacted() {}

  public static boolean contains(MetadataImage image, String name) {
    return image.topics().getTopic(name) instanceof TopicImage topic
        && LinkStore.get(image, TABLE, topic.id().toString()) != null;
  }

  public static LinkUpdate add(MetadataImage image, TopicImage topic) {
    return LinkUpdate.of(Put.of(image, TABLE, topic.id().toString(), "true"));
  }
}

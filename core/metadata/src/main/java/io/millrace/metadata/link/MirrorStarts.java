package io.millrace.metadata.link;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;

/// The log start offsets of a two-way link's mirrors, for group coordinators on any broker.
public final class MirrorStarts {
  /// The offsets above 0, by `LINK TOPIC-ID PARTITION`.
  public static final String TABLE = "mirror-starts";

  private MirrorStarts() {}

  /// Without the link's name.
  public static String key(Uuid topicId, int partition) {
    return topicId + " " + partition;
  }

  public static long get(MetadataImage image, String link, Uuid topicId, int partition) {
    return LinkStore.get(image, TABLE, link + " " + key(topicId, partition)) instanceof String start
        ? Long.parseLong(start)
        : 0;
  }
}

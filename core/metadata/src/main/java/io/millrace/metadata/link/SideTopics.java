package io.millrace.metadata.link;

import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Identifies the topics in which links have saved diverged records. The name alone does not,
/// because applications may use the suffix too.
public final class SideTopics {
  /// The name of a side topic by its id, written together with the topic.
  public static final String TABLE = "side-topics";

  private static final String SUFFIX = ".diverged";

  private SideTopics() {}

  public static boolean contains(MetadataImage image, String topic) {
    return topic.endsWith(SUFFIX)
        && image.topics().getTopic(topic) instanceof TopicImage existing
        && (LinkStore.get(image, TABLE, existing.id().toString()) != null
            || isReported(image, topic));
  }

  /// Earlier releases name their side topics only in the JSON of the report.
  private static boolean isReported(MetadataImage image, String topic) {
    String field = "\"side_topic\":\"" + topic + "\"";
    return LinkStore.table(image, LinkStore.TAILS_TABLE).values().stream()
        .anyMatch(json -> json.contains(field));
  }
}

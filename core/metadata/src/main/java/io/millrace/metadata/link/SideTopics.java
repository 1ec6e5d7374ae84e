package io.millrace.metadata.link;

import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// Identifies the topics in which links have saved diverged records. The name alone does not,
/// because applications may use the suffix too.
public final class SideTopics {
  /// The name of a side topic by its id, written together with the topic.
  public static final MetadataTable<Uuid, String> TABLE =
      MetadataTable.of(TableRegistry.SIDE_TOPICS, Codec.UUID, Codec.STRING);

  private static final MetadataTable<String, String> REPORTS =
      MetadataTable.of(TableRegistry.TAILS, Codec.STRING, Codec.STRING);

  private static final String SUFFIX = ".diverged";

  private SideTopics() {}

  public static boolean contains(MetadataImage image, String topic) {
    return topic.endsWith(SUFFIX)
        && image.topics().getTopic(topic) instanceof TopicImage existing
        && (TABLE.contains(image, existing.id()) || isReported(image, topic));
  }

  /// Earlier releases name their side topics only in the JSON of the report.
  private static boolean isReported(MetadataImage image, String topic) {
    String field = "\"side_topic\":\"" + topic + "\"";
    return REPORTS.values(image).stream().anyMatch(json -> json.contains(field));
  }
}

package io.millrace.metadata.link;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// The topics that are linked against the direction of a link, which makes it a *two-way* link.
public final class OppositeTopics {
  /// Topic ids as [LongValues], by link name.
  public static final String TABLE = "opposite-topics";

  private OppositeTopics() {}

  public static boolean exist(MetadataImage image, String link) {
    return LongValues.exists(image, TABLE, link);
  }

  public static List<String> ids(MetadataImage image, String link) {
    return LongValues.get(image, TABLE, link).lines().toList();
  }

  public static LinkUpdate replace(MetadataImage image, String link, List<String> ids) {
    return LongValues.replace(image, TABLE, link, String.join("\n", ids));
  }

  /// The names of those that exist.
  public static Stream<String> names(MetadataImage image, String link) {
    return ids(image, link).stream()
        .flatMap(id -> Stream.ofNullable(image.topics().getTopic(Uuid.fromString(id))))
        .map(TopicImage::name);
  }
}

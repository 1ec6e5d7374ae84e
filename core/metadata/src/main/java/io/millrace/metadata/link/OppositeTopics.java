package io.millrace.metadata.link;

import io.millrace.metadata.table.ChunkedTable;
import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;

/// The topics that are linked against the direction of a link, which makes it a *two-way* link.
public final class OppositeTopics {
  /// Topic ids by link name.
  private static final ChunkedTable<String, List<String>> TABLE =
      ChunkedTable.of(
          TableRegistry.OPPOSITE_TOPICS,
          Codec.STRING,
          new Codec<>(ids -> String.join("\n", ids), text -> text.lines().toList()));

  private OppositeTopics() {}

  public static boolean exist(MetadataImage image, String link) {
    return TABLE.contains(image, link);
  }

  public static List<String> ids(MetadataImage image, String link) {
    return TABLE.get(image, link);
  }

  public static LinkUpdate replace(MetadataImage image, String link, List<String> ids) {
    return LinkUpdate.of(TABLE.put(image, link, ids));
  }

  /// The names of those that exist.
  public static Stream<String> names(MetadataImage image, String link) {
    return ids(image, link).stream()
        .flatMap(id -> Stream.ofNullable(image.topics().getTopic(Uuid.fromString(id))))
        .map(TopicImage::name);
  }
}

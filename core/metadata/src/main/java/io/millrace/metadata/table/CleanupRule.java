package io.millrace.metadata.table;

import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;

/// When the rows of a table are removed.
public enum CleanupRule {
  /// Keys begin with a topic id. The link coordinator removes the rows of deleted topics.
  WITH_TOPIC,
  /// Keys begin with a link's name. The rows are removed after the link, and before its name is
  /// used again.
  WITH_LINK,
  /// Keys begin with a link's name. The rows are removed with a link that accepts writes. Those of
  /// a mirror remain for the next link of that name.
  WITH_WRITABLE_LINK,
  /// The table's owner decides, by the rule that the registry states.
  BY_OWNER,
  NEVER;

  public static List<Put> removeDeletedTopics(MetadataImage image) {
    return WITH_TOPIC.remove(image, id -> image.topics().getTopic(Uuid.fromString(id)) == null);
  }

  /// Removes the link's rows from all tables that have this rule.
  public List<Put> removeLink(MetadataImage image, String link) {
    return remove(image, link::equals);
  }

  private List<Put> remove(MetadataImage image, Predicate<String> firstPart) {
    return Arrays.stream(TableRegistry.values())
        .filter(table -> table.cleanup() == this)
        .map(table -> MetadataTable.of(table, Codec.STRING, Codec.STRING))
        .flatMap(rows -> rows.removeIf(image, key -> firstPart.test(key.split(" ", 2)[0])).stream())
        .toList();
  }
}

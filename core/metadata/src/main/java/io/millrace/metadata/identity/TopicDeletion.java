package io.millrace.metadata.identity;

import io.millrace.metadata.link.LinkStore;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The controller's record of a deleted topic. Without it, a broker that was down cannot tell a
/// deletion from metadata that is older than its logs. The row also outlives a restore that reuses
/// the topic id.
///
/// @param offset in the metadata log, after all earlier changes
public record TopicDeletion(Uuid topicId, String topic, long offset, long timeMs, Copies copies) {
  /// Its keys are topic ids.
  public static final String TABLE = "deleted-topics";

  /// What brokers do with their copies. The names are stored.
  public enum Copies {
    /// Each broker's own `trash.enable` decides.
    DEFAULT,
    KEPT,
    /// The deleted logs leave the trash, and the topic's earlier entries stay.
    PURGED,
    /// All entries of the topic leave the trash.
    ERASED
  }

  public static @Nullable TopicDeletion find(MetadataImage image, Uuid topicId) {
    return LinkStore.get(image, TABLE, topicId.toString()) instanceof String text
        ? parse(topicId.toString(), text)
        : null;
  }

  public static TopicDeletion parse(String key, String text) {
    String[] fields = text.split(" ", -1);
    return new TopicDeletion(
        Uuid.fromString(key),
        fields[0],
        Long.parseLong(fields[1]),
        Long.parseLong(fields[2]),
        Copies.valueOf(fields[3]));
  }

  public String text() {
    return topic + " " + offset + " " + timeMs + " " + copies;
  }

  public TopicDeletion with(Copies next) {
    return new TopicDeletion(topicId, topic, offset, timeMs, next);
  }
}

package io.millrace.metadata.identity;

import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import org.apache.kafka.common.Uuid;

/// The controller's record of a deleted topic. Without it, a broker that was down cannot tell a
/// deletion from metadata that is older than its logs. The row also outlives a restore that reuses
/// the topic id.
///
/// @param offset in the metadata log, after all earlier changes
public record TopicDeletion(String topic, long offset, long timeMs, Copies copies) {
  /// By topic id.
  public static final MetadataTable<Uuid, TopicDeletion> TABLE =
      MetadataTable.of(
          TableRegistry.DELETED_TOPICS,
          Codec.UUID,
          Codec.fields(
              it -> List.of(it.topic, it.offset, it.timeMs, it.copies),
              fields ->
                  new TopicDeletion(
                      fields[0],
                      Long.parseLong(fields[1]),
                      Long.parseLong(fields[2]),
                      Copies.valueOf(fields[3]))));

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

  public TopicDeletion with(Copies next) {
    return new TopicDeletion(topic, offset, timeMs, next);
  }
}

package io.millrace.metadata.config;

import io.millrace.metadata.table.Codec;
import io.millrace.metadata.table.MetadataTable;
import io.millrace.metadata.table.TableRegistry;
import java.util.List;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.coordinator.group.GroupConfig;
import org.apache.kafka.image.MetadataImage;
import org.jspecify.annotations.Nullable;

/// The group settings that make a broker copy data into a dead-letter topic. The metadata log
/// stores the *author* of each: the user that has set it, or [#UNRESTRICTED].
public final class DeadLetterSettings {
  public static final String TOPIC = GroupConfig.ERRORS_DEADLETTERQUEUE_TOPIC_NAME_CONFIG;
  public static final String COPY_RECORD = "errors.deadletterqueue.copy.record.enable";
  public static final List<String> KEYS = List.of(TOPIC, COPY_RECORD, QueueSettings.COPY_HEADERS);

  /// Replaces an author that may read and write all topics.
  public static final String UNRESTRICTED = "*";

  private DeadLetterSettings() {}

  public static boolean enablesCopy(String key, @Nullable String value) {
    return value != null
        && KEYS.contains(key)
        && (key.equals(TOPIC) ? !value.trim().isEmpty() : Boolean.parseBoolean(value.trim()));
  }

  /// Empty if the group does not have the setting.
  public static String value(MetadataImage image, String group, String key) {
    return image
        .configs()
        .configMapForResource(new ConfigResource(ConfigResource.Type.GROUP, group))
        .getOrDefault(key, "")
        .trim();
  }

  /// The authors of one setting, by group. Kafka would reject an unknown key among a group's
  /// settings.
  public static MetadataTable<String, String> authorTable(String key) {
    return MetadataTable.of(TableRegistry.DEAD_LETTER_AUTHORS, Codec.STRING, Codec.STRING)
        .within(key);
  }

  /// The restricted authors of the settings that are in effect.
  public static List<String> authors(MetadataImage image, String group) {
    return KEYS.stream()
        .filter(key -> enablesCopy(key, value(image, group, key)))
        .map(key -> authorTable(key).get(image, group))
        .filter(author -> author != null && !author.equals(UNRESTRICTED))
        .distinct()
        .toList();
  }

  /// The settings in effect whose author is unknown, because Kafka, an earlier release or a cluster
  /// without an authorizer has stored them.
  public static List<String> withoutAuthor(MetadataImage image, String group) {
    if (value(image, group, TOPIC).isEmpty()) {
      return List.of();
    }
    return KEYS.stream()
        .filter(key -> enablesCopy(key, value(image, group, key)))
        .filter(key -> !authorTable(key).contains(image, group))
        .toList();
  }
}

package io.millrace.metadata.table;

import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.ConfigRecord;
import org.jspecify.annotations.Nullable;

/// An encoded compare-and-set of one row, as a [MetadataTable] prepares it and the controller
/// receives it. Null stands for no row. It also succeeds if the row already has the new value.
///
/// @param table may be one that only a later release knows
public record Put(String table, String key, @Nullable String expected, @Nullable String value) {
  public boolean changesRow() {
    return !Objects.equals(expected, value);
  }

  /// The row's text in the controller.
  ///
  /// @param topicConfigs by topic name
  public @Nullable String current(Function<String, Map<String, String>> topicConfigs) {
    return topicConfigs.apply(TableRegistry.storedName(table)).get(TableRegistry.storedName(key));
  }

  /// Writes the value unconditionally.
  public ConfigRecord toRecord() {
    return new ConfigRecord()
        .setResourceType(ConfigResource.Type.TOPIC.id())
        .setResourceName(TableRegistry.storedName(table))
        .setName(TableRegistry.storedName(key))
        .setValue(value);
  }
}

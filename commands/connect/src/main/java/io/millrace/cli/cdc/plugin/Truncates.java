package io.millrace.cli.cdc.plugin;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/// Copies a TRUNCATE event to each partition, where it applies to the earlier records.
final class Truncates {
  /// A compacted topic rejects records without a key, and keeps the last event with this one.
  private static final Schema KEY =
      SchemaBuilder.struct().field("__truncate", Schema.BOOLEAN_SCHEMA).build();

  private Truncates() {}

  static boolean isTruncate(SourceRecord record) {
    return record.key() == null
        && record.value() instanceof Struct change
        && change.schema().field("op") != null
        && "t".equals(change.get("op"));
  }

  static List<SourceRecord> toAllPartitions(
      SourceRecord event, TopicCatalog topics, Map<String, String> config) {
    int partitions = topics.partitions(event.topic());
    boolean compacted =
        partitions == 0
            ? willBeCompacted(event.topic(), config)
            : topics.isCompacted(event.topic());
    return IntStream.range(0, Math.max(1, partitions))
        .mapToObj(partition ->
            event.newRecord(
                event.topic(),
                partition,
                compacted ? KEY : null,
                compacted ? new Struct(KEY).put("__truncate", true) : null,
                event.valueSchema(),
                event.value(),
                event.timestamp()))
        .toList();
  }

  private static boolean willBeCompacted(String topic, Map<String, String> config) {
    return config.getOrDefault("topic.creation.default.cleanup.policy", "").contains("compact")
        || config
            .getOrDefault("topic.creation." + CaptureKeys.COMPACTED_GROUP + ".include", "")
            .contains(Pattern.quote(topic));
  }
}

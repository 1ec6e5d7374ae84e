package io.millrace.cli.cdc.plugin;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.transforms.Transformation;

/// Sends an outbox event to `PREFIX.unroutable` if the cluster would refuse to create its topic, or
/// if the connector uses that topic itself. The event would otherwise block all later ones.
public final class OutboxTopics implements Transformation<SourceRecord> {
  private static final String TYPE = "aggregatetype";
  private static final String UNROUTABLE = "unroutable";

  private final TopicCatalog topics = new TopicCatalog();
  private final Set<String> accepted = new HashSet<>();
  private String prefix = "";

  /// Debezium's router fails on an event without a type.
  static void replaceNullType(SourceRecord record) {
    if (record.value() instanceof Struct change
        && change.schema().field("after") != null
        && change.get("after") instanceof Struct row
        && row.schema().field(TYPE) != null
        && row.get(TYPE) == null) {
      row.put(TYPE, UNROUTABLE);
    }
  }

  @Override
  public void configure(Map<String, ?> config) {
    prefix = config.get("prefix") + ".";
  }

  @Override
  public SourceRecord apply(SourceRecord record) {
    String topic = record.topic();
    if (record.headers().lastWithName(TYPE) == null || accepted.contains(topic)) {
      return record;
    }
    if (topic.equals(prefix + "debezium-heartbeat")
        || topic.equals(prefix + "schema-history")
        || topics.isInvalid(topic)) {
      return record.newRecord(
          prefix + UNROUTABLE,
          null,
          record.keySchema(),
          record.key(),
          record.valueSchema(),
          record.value(),
          record.timestamp());
    }
    accepted.add(topic);
    return record;
  }

  @Override
  public ConfigDef config() {
    return new ConfigDef()
        .define(
            "prefix",
            ConfigDef.Type.STRING,
            ConfigDef.Importance.HIGH,
            "The prefix of the topics.");
  }

  @Override
  public void close() {
    topics.close();
  }
}

package io.millrace.cli.log;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.toolkit.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import org.apache.kafka.common.message.KRaftVersionRecord;
import org.apache.kafka.common.message.LeaderChangeMessage;
import org.apache.kafka.common.message.SnapshotFooterRecord;
import org.apache.kafka.common.message.SnapshotHeaderRecord;
import org.apache.kafka.common.message.VotersRecord;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.GroupCoordinatorRecordSerde;
import org.apache.kafka.coordinator.group.generated.CoordinatorRecordJsonConverters;
import org.apache.kafka.metadata.MetadataRecordSerde;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.jspecify.annotations.Nullable;

/// Makes records readable: Kafka's own records by what they mean, users' as text where they are
/// text and as hexadecimal digits elsewhere. The adapter to Kafka's record schemas for this room.
enum RecordText {
  USER {
    @Override
    void describeData(Map<String, Object> row, Record record) {
      if (MetadataSecrets.mayBeIn(record)) {
        METADATA.describeData(row, record);
      } else {
        describeBytes(row, record);
      }
    }
  },

  /// Records of `__cluster_metadata`.
  METADATA {
    @Override
    void describeData(Map<String, Object> row, Record record) {
      ApiMessageAndVersion message =
          MetadataRecordSerde.INSTANCE.read(
              new ByteBufferAccessor(record.value()), record.valueSize());
      row.put("type", message.message().getClass().getSimpleName());
      row.put("version", (int) message.version());
      row.put("record", plain(MetadataSecrets.jsonWithout(message)));
    }
  },

  /// Records of `__consumer_offsets`.
  GROUPS {
    @Override
    void describeData(Map<String, Object> row, Record record) {
      CoordinatorRecord decoded =
          new GroupCoordinatorRecordSerde()
              .deserialize(record.key(), record.hasValue() ? record.value() : null);
      row.put("type", decoded.key().getClass().getSimpleName());
      row.put("key", plain(CoordinatorRecordJsonConverters.writeRecordKeyAsJson(decoded.key())));
      ApiMessageAndVersion value = decoded.value();
      row.put(
          "value",
          value == null
              ? "(tombstone)"
              : plain(
                  CoordinatorRecordJsonConverters.writeRecordValueAsJson(
                      value.message(), value.version())));
    }
  };

  /// Every control record's value has been written in this version so far.
  private static final short CONTROL_VERSION = 0;

  /// Follows the topic in the name of a partition's folder, also of a renamed one.
  private static final String FOLDER_SUFFIX = "-\\d+(\\.\\w+-[a-z]+)?";

  /// How the records of this file are read, by its name and that of its directory.
  static RecordText of(Path file) {
    Path directory = file.toAbsolutePath().normalize().getParent();
    String partition = directory == null ? "" : String.valueOf(directory.getFileName());
    if (partition.matches("__cluster_metadata" + FOLDER_SUFFIX)
        || file.toString().endsWith(".checkpoint")) {
      return METADATA;
    }
    return partition.matches("__consumer_offsets" + FOLDER_SUFFIX) ? GROUPS : USER;
  }

  /// Adds what a data record says to `row`.
  abstract void describeData(Map<String, Object> row, Record record);

  /// Adds what the record says to `row`. What cannot be decoded is shown as bytes, unless it is
  /// metadata, which may hold a secret.
  void describe(Map<String, Object> row, boolean control, Record record) {
    try {
      if (control) {
        describeControl(row, record);
      } else {
        describeData(row, record);
      }
    } catch (RuntimeException e) {
      row.put("undecodable", String.valueOf(e.getMessage()));
      if (control || this != METADATA) {
        describeBytes(row, record);
      }
    }
  }

  private static void describeBytes(Map<String, Object> row, Record record) {
    row.put("key", utf8(Utils.toNullableArray(record.key())));
    row.put("value", utf8(Utils.toNullableArray(record.value())));
  }

  private static void describeControl(Map<String, Object> row, Record record) {
    ControlRecordType type = ControlRecordType.parse(record.key());
    row.put("control", type.name());
    @Nullable ApiMessage message =
        switch (type) {
          case LEADER_CHANGE -> read(new LeaderChangeMessage(), record);
          case SNAPSHOT_HEADER -> read(new SnapshotHeaderRecord(), record);
          case SNAPSHOT_FOOTER -> read(new SnapshotFooterRecord(), record);
          case KRAFT_VERSION -> read(new KRaftVersionRecord(), record);
          case KRAFT_VOTERS -> read(new VotersRecord(), record);
          case ABORT, COMMIT, UNKNOWN -> null;
        };
    if (message != null) {
      row.put("record", message.toString());
    }
  }

  private static ApiMessage read(ApiMessage into, Record record) {
    into.read(new ByteBufferAccessor(record.value()), CONTROL_VERSION);
    return into;
  }

  /// Kafka's JSON as maps and lists.
  private static Object plain(JsonNode json) {
    try {
      Object value = Json.read(json.toString());
      return value == null ? "(null)" : value;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Text where the bytes are text, else `0x` and hexadecimal digits.
  static String utf8(byte @Nullable [] bytes) {
    if (bytes == null) {
      return "(null)";
    }
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException _) {
      return "0x" + HexFormat.of().formatHex(bytes);
    }
  }
}

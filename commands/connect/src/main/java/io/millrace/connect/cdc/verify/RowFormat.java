package io.millrace.connect.cdc.verify;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.millrace.connect.cdc.database.Column;
import io.millrace.connect.cdc.database.Encoding;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Turns the rows of one table, and the records of its topic, into [Version]s.
final class RowFormat {

  private static final int MAX_ROW_LABEL_CHARS = 200;

  private final MessageDigest digest = md5();
  private final List<Column> keys;
  private final List<Column> values;
  private final List<String> valueNames;
  private final Set<JsonNode> placeholders;

  /// @param placeholder Debezium's text in place of an unchanged large value
  RowFormat(List<Column> keys, List<Column> values, String placeholder) {
    this.keys = keys;
    this.values = values;
    this.valueNames = values.stream().map(Column::name).toList();
    byte[] bytes = Utils.utf8(placeholder);
    this.placeholders =
        Stream.<Object>of(
                placeholder,
                Base64.getEncoder().encodeToString(bytes),
                List.of(placeholder),
                placeholder.chars().toArray(),
                List.of(UUID.nameUUIDFromBytes(bytes).toString()))
            .<JsonNode>map(JSON::valueToTree)
            .collect(Collectors.toSet());
  }

  /// The select list whose rows [#ofTable] takes.
  List<String> expressions() {
    return Stream.concat(keys.stream(), values.stream())
        .map(column -> reader(column).expression())
        .toList();
  }

  RowHistory newHistory() {
    return keys.isEmpty() ? new RowHistory.Keyless() : new RowHistory.Keyed(valueNames);
  }

  Version ofTable(List<@Nullable String> row) throws IOException {
    var key = new StringBuilder();
    ObjectNode label = JSON.createObjectNode();
    for (int i = 0; i < keys.size(); i++) {
      Column column = keys.get(i);
      String value = reader(column).ofQuery(row.get(i));
      append(key, value);
      if (value != null
          && reader(column).encoding() == Encoding.NUMBER
          && Character.isDigit(value.charAt(value.length() - 1))) {
        label.putRawValue(column.name(), new RawValue(value));
      } else {
        label.put(column.name(), value);
      }
    }
    long[] hashes = new long[values.size()];
    for (int i = 0; i < hashes.length; i++) {
      String value = reader(values.get(i)).ofQuery(row.get(keys.size() + i));
      hashes[i] = hash(value);
      if (keys.isEmpty()) {
        label.put(valueNames.get(i), value);
      }
    }
    return keys.isEmpty()
        ? new Version(
            Version.Origin.TABLE, Arrays.toString(hashes), abbreviate(label), -1, -1, -1, hashes)
        : new Version(Version.Origin.TABLE, key.toString(), label.toString(), -1, -1, -1, hashes);
  }

  /// @param change the parsed value of the record
  List<Version> ofRecord(
      Version.Origin origin, ConsumerRecord<byte[], byte[]> record, JsonNode change) {
    if (keys.isEmpty()) {
      return Stream.of("before", "after")
          .filter(change::hasNonNull)
          .map(side -> {
            long[] hashes = hashes(change.path(side));
            return new Version(
                origin,
                Arrays.toString(hashes),
                abbreviate(change.path(side)),
                record.partition(),
                record.offset(),
                record.timestamp(),
                side.equals("after") ? hashes : null);
          })
          .toList();
    }
    if (record.key() == null) {
      return List.of(); // Written before the table had a key.
    }
    boolean deleted = record.value() == null || change.path("op").asText().equals("d");
    return List.of(
        new Version(
            origin,
            key(record.key()),
            Utils.utf8(record.key()),
            record.partition(),
            record.offset(),
            record.timestamp(),
            deleted ? null : hashes(change.path("after"))));
  }

  /// A key with other columns than the table's matches no row.
  private String key(byte[] bytes) {
    JsonNode fields = parse(bytes);
    var key = new StringBuilder();
    for (Column column : keys) {
      if (fields.size() != keys.size() || !fields.has(column.name())) {
        return "other " + Utils.utf8(bytes);
      }
      append(key, reader(column).ofRecord(fields.path(column.name())));
    }
    return key.toString();
  }

  /// A missing node for a tombstone, and for anything but JSON.
  static JsonNode parse(byte @Nullable [] bytes) {
    try {
      return bytes == null ? JSON.missingNode() : JSON.readTree(bytes);
    } catch (IOException _) {
      return JSON.missingNode();
    }
  }

  private long[] hashes(JsonNode row) {
    long[] hashes = new long[values.size()];
    for (int i = 0; i < hashes.length; i++) {
      JsonNode value = row.path(valueNames.get(i));
      hashes[i] =
          placeholders.contains(value)
              ? Version.UNCHANGED
              : hash(reader(values.get(i)).ofRecord(value));
    }
    return hashes;
  }

  private long hash(@Nullable String value) {
    return value == null ? 0 : ByteBuffer.wrap(digest.digest(Utils.utf8(value))).getLong();
  }

  /// The fastest digest that every JDK has. It only has to detect accidental differences.
  private static MessageDigest md5() {
    try {
      return MessageDigest.getInstance("MD5");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void append(StringBuilder key, @Nullable String value) {
    key.append(value == null ? -1 : value.length()).append(':').append(value);
  }

  private static String abbreviate(JsonNode row) {
    String text = row.toString();
    return text.length() <= MAX_ROW_LABEL_CHARS
        ? text
        : text.substring(0, MAX_ROW_LABEL_CHARS) + "...";
  }

  private static Column.Reader reader(Column column) {
    return Objects.requireNonNull(column.reader());
  }
}

package io.millrace.admin.records.sendback;

import io.millrace.admin.records.read.StoredRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Where a dead letter came from, as the headers say that its framework added.
///
/// @param partition -1 where it is not said
public record Origin(String topic, int partition) {

  /// How one framework names its headers.
  ///
  /// @param prefix of all that it adds; they are taken off when a record goes back
  private record Names(String prefix, String topic, String partition) {}

  static final String SHARE_PREFIX = "__dlq.errors.";

  private static final List<Names> FRAMEWORKS =
      List.of(
          // Kafka Connect, Kafka Streams, and the broker for share groups.
          of("__connect.errors."),
          of("__streams.errors."),
          of(SHARE_PREFIX),
          // Spring Kafka; without `dlt` in its retry topics.
          new Names("kafka_dlt-", "kafka_dlt-original-topic", "kafka_dlt-original-partition"),
          new Names("kafka_original-", "kafka_original-topic", "kafka_original-partition"),
          // Quarkus and SmallRye.
          new Names("dead-letter-", "dead-letter-topic", "dead-letter-partition"),
          // Spring Cloud Stream.
          new Names("x-original-", "x-original-topic", "x-original-partition"));

  private static Names of(String prefix) {
    return new Names(prefix, prefix + "topic", prefix + "partition");
  }

  /// Null where no header tells.
  public static @Nullable Origin of(List<StoredRecord.Header> headers) {
    for (Names names : FRAMEWORKS) {
      byte[] topic = last(headers, names.topic);
      if (topic != null && topic.length > 0) {
        return new Origin(
            new String(topic, StandardCharsets.UTF_8), partition(last(headers, names.partition)));
      }
    }
    return null;
  }

  /// The partition that a share group's letter without key and value refers to; otherwise null.
  static @Nullable Origin referencedBy(StoredRecord letter) {
    return letter.key().size() >= 0 || letter.value().size() >= 0
        ? null
        : of(letter.headers().stream().filter(it -> it.name().startsWith(SHARE_PREFIX)).toList());
  }

  /// The offset in a share group's dead letter; -1 if it is missing or invalid.
  static long shareOffset(List<StoredRecord.Header> headers) {
    byte[] value = last(headers, SHARE_PREFIX + "offset");
    String digits = value == null ? "" : new String(value, StandardCharsets.US_ASCII);
    return digits.matches("\\d{1,18}") ? Long.parseLong(digits) : -1;
  }

  /// Whether a share group's dead letter names another topic id. Kafka's letters name none.
  static boolean hasOtherTopicId(List<StoredRecord.Header> headers, Uuid id) {
    byte[] value = last(headers, SHARE_PREFIX + "topic.id");
    return value != null && !new String(value, StandardCharsets.US_ASCII).equals(id.toString());
  }

  /// Whether a framework added this header. The next failure adds its own.
  static boolean isOfFramework(String header) {
    return header.startsWith("x-exception-")
        || FRAMEWORKS.stream().anyMatch(names -> header.startsWith(names.prefix));
  }

  private static byte @Nullable [] last(List<StoredRecord.Header> headers, String name) {
    byte[] last = null;
    for (StoredRecord.Header header : headers) {
      if (header.name().equals(name)) {
        last = header.value().bytes();
      }
    }
    return last;
  }

  /// Digits, or the number itself.
  private static int partition(byte @Nullable [] value) {
    if (value == null) {
      return -1;
    }
    String digits = new String(value, StandardCharsets.US_ASCII);
    if (digits.matches("\\d{1,9}")) {
      return Integer.parseInt(digits);
    }
    return value.length == Integer.BYTES ? ByteBuffer.wrap(value).getInt() : -1;
  }
}

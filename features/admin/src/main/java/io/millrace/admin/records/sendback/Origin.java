package io.millrace.admin.records.sendback;

import io.millrace.admin.records.read.StoredRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// Where a dead letter came from, as the headers say that its framework added.
///
/// @param partition -1 where it is not said
public record Origin(String topic, int partition) {

  /// The headers in which one framework names the origin: `PREFIXtopic` and `PREFIXpartition`.
  ///
  /// @param firstIsOriginal which value counts if each retry topic has added one
  private record Names(String prefix, boolean firstIsOriginal) {
    byte @Nullable [] value(List<StoredRecord.Header> headers, String name) {
      return last(firstIsOriginal ? headers.reversed() : headers, prefix + name);
    }
  }

  static final String SHARE_PREFIX = "__dlq.errors.";

  private static final List<Names> FRAMEWORKS =
      List.of(
          // Kafka Connect, Kafka Streams, and the broker for share groups.
          new Names("__connect.errors.", false),
          new Names("__streams.errors.", false),
          new Names(SHARE_PREFIX, false),
          // Spring Kafka, and its retry topics.
          new Names("kafka_dlt-original-", false),
          new Names("kafka_original-", true),
          // Quarkus and SmallRye, and their retry topics, which put the newest value first.
          new Names("dead-letter-", false),
          new Names("delayed-retry-", false),
          // Spring Cloud Stream.
          new Names("x-original-", false));

  /// The headers that describe a failure or count attempts. Prefixes that an application might also
  /// use match only the framework's own names. SmallRye's `deserialization-failure-*data` stay,
  /// because they can hold the only copy of the key or value.
  private static final Pattern FAILURE_HEADERS =
      Pattern.compile(
          """
          __(connect|streams|dlq)\\.errors\\..*
          | kafka_(dlt|original|exception|key-exception)-.* | kafka_deliveryAttempt
          | retry_topic-.* | springDeserializerException.*
          | (dead-letter|delayed-retry)-(topic|partition|offset|reason|cause|(exception|cause)-class-name)
          | delayed-retry-(count|(original|first-processing)-timestamp)
          | deserialization-failure-(reason|cause|key|topic|deserializer|dlq)
          | x-original-(topic|partition|offset|timestamp|timestamp-type)
          | x-exception-(fqcn|message|stacktrace)
          """,
          Pattern.COMMENTS);

  /// Null where no header tells.
  public static @Nullable Origin of(List<StoredRecord.Header> headers) {
    for (Names names : FRAMEWORKS) {
      byte[] topic = names.value(headers, "topic");
      if (topic != null && topic.length > 0) {
        return new Origin(
            new String(topic, StandardCharsets.UTF_8),
            partition(names.value(headers, "partition")));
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

  /// Whether a framework added this header. It would take an old one for a failure of this
  /// delivery.
  static boolean isOfFramework(String header) {
    return FAILURE_HEADERS.matcher(header).matches();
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

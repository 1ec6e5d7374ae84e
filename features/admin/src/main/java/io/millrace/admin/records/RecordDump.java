package io.millrace.admin.records;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// A record as the JSON object that `consume --json` prints and `produce --input dump` reads.
///
/// Bytes that are not UTF-8 are written in Base64, as `key_base64` or `value_base64`. A null topic,
/// partition, offset or timestamp is omitted.
///
/// @param masked part of the record is hidden; `produce` rejects such a line
@SuppressWarnings("ArrayRecordComponent")
public record RecordDump(
    @Nullable String topic,
    @Nullable Integer partition,
    @Nullable Long offset,
    @Nullable Long timestamp,
    byte @Nullable [] key,
    byte @Nullable [] value,
    Iterable<Header> headers,
    boolean masked) {
  public static RecordDump of(ConsumerRecord<byte[], byte[]> record) {
    return new RecordDump(
        record.topic(),
        record.partition(),
        record.offset(),
        record.timestamp(),
        record.key(),
        record.value(),
        record.headers(),
        false);
  }

  public static RecordDump of(ProducerRecord<byte[], byte[]> record) {
    return new RecordDump(
        null,
        record.partition(),
        null,
        record.timestamp(),
        record.key(),
        record.value(),
        record.headers(),
        false);
  }

  public String toJson(JsonFactory factory) {
    var text = new StringWriter();
    try (JsonGenerator json = factory.createGenerator(text)) {
      writeTo(json);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return text.toString();
  }

  public void writeTo(JsonGenerator json) throws IOException {
    json.writeStartObject();
    if (topic != null) {
      json.writeStringField("topic", topic);
    }
    number(json, "partition", partition);
    number(json, "offset", offset);
    number(json, "timestamp", timestamp);
    bytes(json, "key", key);
    bytes(json, "value", value);
    if (headers.iterator().hasNext()) {
      json.writeArrayFieldStart("headers");
      for (Header header : headers) {
        json.writeStartObject();
        json.writeStringField("name", header.key());
        bytes(json, "value", header.value());
        json.writeEndObject();
      }
      json.writeEndArray();
    }
    if (masked) {
      json.writeBooleanField("masked", true);
    }
    json.writeEndObject();
  }

  private static void number(JsonGenerator json, String name, @Nullable Number number)
      throws IOException {
    if (number != null) {
      json.writeNumberField(name, number.longValue());
    }
  }

  private static void bytes(JsonGenerator json, String name, byte @Nullable [] bytes)
      throws IOException {
    if (bytes == null) {
      json.writeNullField(name);
      return;
    }
    try {
      json.writeStringField(
          name, StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
    } catch (CharacterCodingException _) {
      json.writeBinaryField(name + "_base64", bytes);
    }
  }
}

package com.example.commerce;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;

/// The format of all records and documents.
final class Json {
  /// Ignores unknown fields, so that producers can be upgraded before consumers.
  private static final ObjectMapper MAPPER =
      new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  private Json() {}

  static String write(Object value) {
    return MAPPER.valueToTree(value).toString();
  }

  static <T> T read(String json, Class<T> type) {
    try {
      return MAPPER.readValue(json, type);
    } catch (JsonProcessingException e) {
      throw new SerializationException("invalid " + type.getSimpleName(), e);
    }
  }

  static <T> Serde<T> serde(Class<T> type) {
    return Serdes.serdeFrom(
        (_, value) -> value == null ? null : write(value).getBytes(StandardCharsets.UTF_8),
        (_, bytes) -> bytes == null ? null : read(new String(bytes, StandardCharsets.UTF_8), type));
  }
}

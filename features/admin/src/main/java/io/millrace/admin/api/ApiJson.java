package io.millrace.admin.api;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.SerializationException;
import org.jspecify.annotations.Nullable;

/// The JSON encoding of the management API: names in snake case, partitions as `orders-3`, and
/// `null` for unknown values.
public final class ApiJson {

  private static final PropertyNamingStrategies.SnakeCaseStrategy NAMES =
      new PropertyNamingStrategies.SnakeCaseStrategy();

  static final JsonMapper MAPPER =
      JsonMapper.builder()
          .propertyNamingStrategy(NAMES)
          // Only record components are fields, not derived properties such as isEmpty().
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
          .enable(DeserializationFeature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .defaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL))
          .addModule(partitionModule())
          .build();

  private ApiJson() {}

  public static String write(Object value) {
    try {
      return MAPPER.writeValueAsString(value);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("cannot encode " + value.getClass(), e);
    }
  }

  /// The fields of a record, for embedding in another document.
  public static Map<String, Object> toMap(Record value) {
    // A typed map would reject null fields.
    Map<String, Object> fields = new LinkedHashMap<>();
    ((Map<?, ?>) MAPPER.convertValue(value, Object.class))
        .forEach((name, field) -> fields.put(name.toString(), field));
    return fields;
  }

  /// Reads a stored value, ignoring unknown fields. Null if a later release wrote it differently.
  public static <T> @Nullable T readIfKnown(Class<T> type, String json) {
    try {
      return MAPPER
          .readerFor(type)
          .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .readValue(json);
    } catch (JsonProcessingException _) {
      return null;
    }
  }

  /// Ignores unknown fields, which a later release may have added.
  ///
  /// @throws SerializationException if `json` is not a response of this operation
  public static <R> R readResponse(Operation<?, R> operation, String json) {
    try {
      return MAPPER
          .readerFor(operation.response())
          .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .readValue(json);
    } catch (JsonProcessingException e) {
      throw new SerializationException("Malformed response to " + operation.path(), e);
    }
  }

  /// Reads what [#write] has written, ignoring unknown fields.
  ///
  /// @throws SerializationException if `json` is malformed
  public static <T> T read(Class<T> type, String json) {
    try {
      return MAPPER
          .readerFor(type)
          .without(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .readValue(json);
    } catch (JsonProcessingException e) {
      throw new SerializationException("Malformed " + type.getSimpleName(), e);
    }
  }

  static String fieldName(RecordComponent component) {
    return NAMES.translate(component.getName());
  }

  static boolean isNullable(RecordComponent component) {
    return component.getAnnotatedType().isAnnotationPresent(Nullable.class);
  }

  private static SimpleModule partitionModule() {
    return new SimpleModule("partitions")
        .addSerializer(TopicPartition.class, ToStringSerializer.instance)
        .addDeserializer(
            TopicPartition.class,
            new JsonDeserializer<>() {
              @Override
              public Class<?> handledType() {
                return TopicPartition.class;
              }

              @Override
              public TopicPartition deserialize(JsonParser parser, DeserializationContext context)
                  throws IOException {
                return partition(parser.getText());
              }
            })
        .addKeyDeserializer(
            TopicPartition.class,
            new KeyDeserializer() {
              @Override
              public Object deserializeKey(String key, DeserializationContext context) {
                return partition(key);
              }
            });
  }

  /// Parses `orders-3`.
  public static TopicPartition partition(String text) {
    int dash = text.lastIndexOf('-');
    if (dash < 1) {
      throw new IllegalArgumentException("expected TOPIC-PARTITION");
    }
    return new TopicPartition(text.substring(0, dash), Integer.parseInt(text.substring(dash + 1)));
  }
}

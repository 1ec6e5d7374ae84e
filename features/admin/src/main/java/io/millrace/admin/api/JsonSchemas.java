package io.millrace.admin.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/// Derives JSON Schemas from records, as [ApiJson] encodes them.
final class JsonSchemas {

  private JsonSchemas() {}

  static ObjectNode ofRequest(Class<?> request) {
    return of(ApiJson.MAPPER.constructType(request), RequestParser::isRequired);
  }

  /// A response has all its fields, though some may be null, except those marked as omitted.
  static ObjectNode ofResponse(TypeReference<?> response) {
    return of(ApiJson.MAPPER.constructType(response), it -> !mayBeOmitted(it));
  }

  private static boolean mayBeOmitted(RecordComponent component) {
    return component.getAccessor().getAnnotation(JsonInclude.class) instanceof JsonInclude include
        && include.value() != JsonInclude.Include.ALWAYS;
  }

  private static ObjectNode of(JavaType type, Predicate<RecordComponent> required) {
    if (type.isRecordType()) {
      return ofRecord(type, required);
    }
    if (type.isMapLikeType()) {
      return typed("object").set("additionalProperties", of(type.getContentType(), required));
    }
    if (type.isCollectionLikeType()) {
      return typed("array").set("items", of(type.getContentType(), required));
    }
    Class<?> boxed = MethodType.methodType(type.getRawClass()).wrap().returnType();
    if (boxed == Integer.class || boxed == Long.class) {
      return typed("integer").put("format", boxed == Long.class ? "int64" : "int32");
    }
    if (boxed == Double.class) {
      return typed("number");
    }
    if (boxed == Boolean.class) {
      return typed("boolean");
    }
    if (boxed == ObjectNode.class) {
      return typed("object");
    }
    if (isString(boxed)) {
      return typed("string");
    }
    throw new IllegalArgumentException("no JSON schema for " + type);
  }

  /// Enum constants are not listed, since a later release may add some.
  private static boolean isString(Class<?> type) {
    return type == String.class
        || type == TopicPartition.class
        || type.isEnum()
        || Stream.of(type.getMethods()).anyMatch(it -> it.isAnnotationPresent(JsonValue.class));
  }

  private static ObjectNode ofRecord(JavaType type, Predicate<RecordComponent> required) {
    ObjectNode schema = typed("object");
    ObjectNode properties = schema.putObject("properties");
    for (RecordComponent component : type.getRawClass().getRecordComponents()) {
      JavaType resolved =
          ApiJson.MAPPER
              .getTypeFactory()
              .resolveMemberType(component.getGenericType(), type.getBindings());
      ObjectNode property = of(resolved, required);
      if (ApiJson.isNullable(component)) {
        property.put("nullable", true);
      }
      var description = component.getAccessor().getAnnotation(JsonPropertyDescription.class);
      if (description != null) {
        property.put("description", description.value());
      }
      properties.set(ApiJson.fieldName(component), property);
      if (required.test(component)) {
        schema.withArrayProperty("required").add(ApiJson.fieldName(component));
      }
    }
    return schema;
  }

  static ObjectNode typed(String type) {
    return ApiJson.MAPPER.createObjectNode().put("type", type);
  }
}

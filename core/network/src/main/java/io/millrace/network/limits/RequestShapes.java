package io.millrace.network.limits;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.NullableSchema;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashMultiCollection;
import org.jspecify.annotations.Nullable;

/// Makes the [Shape] of a request from Kafka's schemas, and from the classes that it is decoded
/// into: every API and every version, without a list of them.
final class RequestShapes {

  private static final int OBJECT_BYTES = 16;

  /// An empty list, which stands where a version lacks the field.
  private static final int LIST_BYTES = 24;

  private final short version;

  private RequestShapes(short version) {
    this.version = version;
  }

  static Shape header(short version) {
    return new RequestShapes(version)
        .struct(RequestHeaderData.SCHEMAS[version], RequestHeaderData.class);
  }

  static Shape body(ApiKeys api, short version) {
    ApiMessageType type = ApiMessageType.fromApiKey(api.id);
    return new RequestShapes(version)
        .struct(type.requestSchemas()[version], type.newRequest().getClass());
  }

  private Shape struct(Schema schema, Class<?> decoded) {
    List<Shape> fields = new ArrayList<>();
    int fixedBytes = 0;
    for (BoundField field : schema.fields()) {
      Shape shape = shape(field.def.type, field.def.name, decoded);
      if (shape instanceof Shape.Fixed fixed) {
        fixedBytes += fixed.bytes();
      } else {
        if (fixedBytes > 0) {
          fields.add(new Shape.Fixed(fixedBytes));
          fixedBytes = 0;
        }
        fields.add(shape);
      }
    }
    if (fixedBytes > 0) {
      fields.add(new Shape.Fixed(fixedBytes));
    }
    return new Shape.Struct(
        schema instanceof NullableSchema, List.copyOf(fields), heapBytes(decoded));
  }

  private Shape shape(
      org.apache.kafka.common.protocol.types.Type type, String name, Class<?> owner) {
    if (type instanceof Schema schema) {
      return struct(schema, getter(owner, name).getReturnType());
    }
    if (type instanceof TaggedFields tagged) {
      Map<Integer, Shape> known = new LinkedHashMap<>();
      tagged.fields().forEach((tag, field) -> known.put(tag, shape(field.type, field.name, owner)));
      return new Shape.Tags(known);
    }
    if (type.isArray()) {
      return items(type, name, owner);
    }
    return switch (type.toString()) {
      case "STRING", "NULLABLE_STRING" -> new Shape.Text(false);
      case "COMPACT_STRING", "COMPACT_NULLABLE_STRING" -> new Shape.Text(true);
      case "BYTES", "NULLABLE_BYTES" -> new Shape.Blob(false, true);
      case "COMPACT_BYTES", "COMPACT_NULLABLE_BYTES" -> new Shape.Blob(true, true);
      case "RECORDS", "NULLABLE_RECORDS" -> new Shape.Blob(false, false);
      case "COMPACT_RECORDS", "COMPACT_NULLABLE_RECORDS" -> new Shape.Blob(true, false);
      case "BOOLEAN", "INT8" -> new Shape.Fixed(1);
      case "INT16", "UINT16" -> new Shape.Fixed(2);
      case "INT32", "UINT32" -> new Shape.Fixed(4);
      case "INT64", "FLOAT64" -> new Shape.Fixed(8);
      case "UUID" -> new Shape.Fixed(16);
      default -> throw new IllegalStateException("a field of type " + type);
    };
  }

  private Shape items(
      org.apache.kafka.common.protocol.types.Type type, String name, Class<?> owner) {
    boolean compact = type instanceof CompactArrayOf;
    var element = type.arrayElementType().orElseThrow();
    if (!(element instanceof Schema schema)) {
      return new Shape.Items(compact, shape(element, name, owner), null);
    }
    Method getter = getter(owner, name);
    boolean hashed =
        ImplicitLinkedHashMultiCollection.class.isAssignableFrom(getter.getReturnType());
    Class<?> decoded =
        argument(
            hashed ? getter.getReturnType().getGenericSuperclass() : getter.getGenericReturnType());
    return new Shape.Items(
        compact, struct(schema, decoded), hashed ? ElementHash.of(decoded, version) : null);
  }

  private static Class<?> argument(@Nullable Type generic) {
    if (generic instanceof ParameterizedType type
        && type.getActualTypeArguments()[0] instanceof Class<?> argument) {
      return argument;
    }
    throw new IllegalStateException("elements of " + generic);
  }

  /// Kafka's generator writes `topicName` in classes where the schema has `topic_name`.
  private static Method getter(Class<?> owner, String name) {
    String wanted = name.replace("_", "");
    for (Method method : owner.getDeclaredMethods()) {
      if (method.getParameterCount() == 0 && method.getName().equalsIgnoreCase(wanted)) {
        return method;
      }
    }
    throw new IllegalStateException(owner + " has no " + name);
  }

  private static int heapBytes(Class<?> decoded) {
    int bytes = OBJECT_BYTES;
    for (Field field : decoded.getDeclaredFields()) {
      if (!Modifier.isStatic(field.getModifiers())) {
        Class<?> type = field.getType();
        bytes += type == long.class || type == double.class ? 8 : 4;
        bytes += Collection.class.isAssignableFrom(type) ? LIST_BYTES : 0;
      }
    }
    return bytes;
  }
}

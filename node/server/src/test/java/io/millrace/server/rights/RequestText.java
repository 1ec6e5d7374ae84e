package io.millrace.server.rights;

import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Reads a request from text: `{topics=[{name=orders partitions=[0 1]}] timeoutMs=5}`. Fields have
/// the names of Kafka's schemas, and their defaults where the text does not name them. `@x` is an
/// id that the test has learned.
public final class RequestText {

  private final String text;
  private final Map<String, Object> ids;
  private int at;

  private RequestText(String text, Map<String, Object> ids) {
    this.text = text;
    this.ids = ids;
  }

  public static ApiMessage parse(ApiKeys api, String text, Map<String, Object> ids) {
    ApiMessage message = ApiMessageType.fromApiKey(api.id).newRequest();
    try {
      new RequestText(text, ids).fill(message);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException(api + " " + text, e);
    }
    return message;
  }

  private void fill(Object message) throws ReflectiveOperationException {
    expect('{');
    while (!ends('}')) {
      int equals = text.indexOf('=', at);
      String field = text.substring(at, equals);
      at = equals + 1;
      String name = "set" + Character.toUpperCase(field.charAt(0)) + field.substring(1);
      Method setter =
          Arrays.stream(message.getClass().getMethods())
              .filter(method -> method.getName().equals(name))
              .findFirst()
              .orElseThrow(() -> new NoSuchMethodException(message.getClass() + "." + name));
      setter.invoke(message, value(setter.getGenericParameterTypes()[0]));
    }
  }

  private Object value(Type type) throws ReflectiveOperationException {
    return switch (text.charAt(at)) {
      case '{' -> {
        Object message = ((Class<?>) type).getConstructor().newInstance();
        fill(message);
        yield message;
      }
      case '[' -> list(type);
      default -> word(type);
    };
  }

  @SuppressWarnings("unchecked")
  private Object list(Type type) throws ReflectiveOperationException {
    Collection<Object> list;
    Type element;
    if (type instanceof ParameterizedType ofList) {
      list = new ArrayList<>();
      element = ofList.getActualTypeArguments()[0];
    } else {
      Class<?> collection = (Class<?>) type;
      list = (Collection<Object>) collection.getConstructor().newInstance();
      element = ((ParameterizedType) collection.getGenericSuperclass()).getActualTypeArguments()[0];
    }
    expect('[');
    while (!ends(']')) {
      list.add(value(element));
    }
    return list;
  }

  private Object word(Type type) {
    int start = at;
    while (" ]}".indexOf(text.charAt(at)) < 0) {
      at++;
    }
    String word = text.substring(start, at);
    if (word.equals("null")) {
      return null;
    }
    if (word.startsWith("@")) {
      return ids.get(word.substring(1));
    }
    return switch (type.getTypeName()) {
      case "boolean" -> Boolean.valueOf(word);
      case "byte" -> Byte.valueOf(word);
      case "short" -> Short.valueOf(word);
      case "int", "java.lang.Integer" -> Integer.valueOf(word);
      case "long", "java.lang.Long" -> Long.valueOf(word);
      case "double" -> Double.valueOf(word);
      case "java.lang.String" -> word;
      default -> {
        if (type == BaseRecords.class) {
          yield records(word.equals("transactional"));
        }
        throw new IllegalArgumentException(word + " for a " + type);
      }
    };
  }

  private MemoryRecords records(boolean transactional) {
    SimpleRecord record = new SimpleRecord("value".getBytes(StandardCharsets.UTF_8));
    return transactional
        ? MemoryRecords.withTransactionalRecords(
            Compression.NONE, (long) ids.get("payments"), (short) 0, 0, record)
        : MemoryRecords.withRecords(Compression.NONE, record);
  }

  private void expect(char wanted) {
    if (text.charAt(at) != wanted) {
      throw new IllegalArgumentException(wanted + " is missing at " + at + " of " + text);
    }
    at++;
  }

  /// Passes the space before the next element, or the end.
  private boolean ends(char end) {
    while (text.charAt(at) == ' ') {
      at++;
    }
    if (text.charAt(at) != end) {
      return false;
    }
    at++;
    return true;
  }
}

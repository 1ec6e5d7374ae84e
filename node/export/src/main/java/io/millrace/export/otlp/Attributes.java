package io.millrace.export.otlp;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.AnyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.common.v1.KeyValue;
import org.apache.kafka.shaded.io.opentelemetry.proto.resource.v1.Resource;

/// Names and values that tell whose a signal is, and of what.
public final class Attributes {

  private Attributes() {}

  /// @param pairs names and values in turn
  public static List<KeyValue> of(String... pairs) {
    List<KeyValue> attributes = new ArrayList<>(pairs.length / 2);
    for (int i = 0; i < pairs.length; i += 2) {
      attributes.add(text(pairs[i], pairs[i + 1]));
    }
    return attributes;
  }

  static KeyValue text(String name, String value) {
    return KeyValue.newBuilder()
        .setKey(name)
        .setValue(AnyValue.newBuilder().setStringValue(value))
        .build();
  }

  static KeyValue integer(String name, long value) {
    return KeyValue.newBuilder()
        .setKey(name)
        .setValue(AnyValue.newBuilder().setIntValue(value))
        .build();
  }

  public static Resource resource(Map<String, String> attributes) {
    Resource.Builder resource = Resource.newBuilder();
    attributes.forEach((name, value) -> resource.addAttributes(text(name, value)));
    return resource.build();
  }

  /// Parses comma-separated, percent-encoded `name=value` pairs, as in
  /// `OTEL_EXPORTER_OTLP_HEADERS`.
  ///
  /// @throws IllegalArgumentException for anything else
  public static Map<String, String> parse(String pairs) {
    Map<String, String> parsed = new LinkedHashMap<>();
    for (String pair : pairs.split(",")) {
      int equals = pair.indexOf('=');
      if (equals > 0) {
        parsed.put(decode(pair.substring(0, equals)), decode(pair.substring(equals + 1)));
      } else if (!pair.isBlank()) {
        throw new IllegalArgumentException("one of them is not name=value");
      }
    }
    return parsed;
  }

  /// `+` stays, because base64 credentials contain it. So does a `%` that starts no escape.
  private static String decode(String text) {
    String escaped = text.strip().replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B");
    return URLDecoder.decode(escaped, StandardCharsets.UTF_8);
  }
}

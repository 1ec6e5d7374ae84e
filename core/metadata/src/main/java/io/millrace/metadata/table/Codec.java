package io.millrace.metadata.table;

import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;

/// Converts the keys or the values of a table to and from their stored text.
public record Codec<T>(Function<T, String> encoder, Function<String, T> decoder) {
  public static final Codec<String> STRING = of(text -> text);
  public static final Codec<Integer> INT = of(Integer::valueOf);
  public static final Codec<Long> LONG = of(Long::valueOf);
  public static final Codec<Boolean> BOOLEAN = of(Boolean::valueOf);
  public static final Codec<Uuid> UUID = of(Uuid::fromString);

  /// Stores the result of `toString`.
  public static <T> Codec<T> of(Function<String, T> decoder) {
    return new Codec<>(Object::toString, decoder);
  }

  /// Stores fields separated by spaces. A later release may append more of them.
  public static <T> Codec<T> fields(Function<T, List<?>> fields, Function<String[], T> decoder) {
    return new Codec<>(
        value -> {
          var text = new StringJoiner(" ");
          fields.apply(value).forEach(field -> text.add(field.toString()));
          return text.toString();
        },
        text -> decoder.apply(text.split(" ", -1)));
  }

  public String encode(T value) {
    return encoder.apply(value);
  }

  public T decode(String text) {
    return decoder.apply(text);
  }
}

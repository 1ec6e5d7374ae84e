package io.millrace.admin.health;

import java.util.Optional;
import java.util.function.Function;

/// An input of a health check, or the reason why it could not be collected.
public sealed interface Observation<T> {

  record Known<T>(T value) implements Observation<T> {}

  record Unknown<T>(String reason) implements Observation<T> {}

  static <T> Observation<T> of(T value) {
    return new Known<>(value);
  }

  static <T> Observation<T> unknown(String reason) {
    return new Unknown<>(reason);
  }

  default Optional<T> known() {
    return this instanceof Known<T>(T value) ? Optional.of(value) : Optional.empty();
  }

  default <U> Observation<U> map(Function<T, U> mapper) {
    return switch (this) {
      case Known<T>(T value) -> of(mapper.apply(value));
      case Unknown<T>(String reason) -> unknown(reason);
    };
  }
}

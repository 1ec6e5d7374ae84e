package io.millrace.console.records;

import static io.millrace.config.ConsoleSettings.text;

import io.millrace.admin.records.mask.Masks;
import io.millrace.config.ConsoleSettings;
import io.millrace.console.records.schema.RegistrySettings;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Settings of a node for what its console does with records.
///
/// @param masks what browsers do not see
/// @param readBytesPerSecond at most so much is read for browsers, after a burst of two seconds
/// @param registry of schemas; null for none
public record RecordSettings(
    Masks masks, long readBytesPerSecond, @Nullable RegistrySettings registry) {

  /// Reads a node's properties.
  ///
  /// @throws IllegalArgumentException saying which key has a value that cannot be
  public static RecordSettings of(Map<String, ?> properties) {
    String rate = text(properties, ConsoleSettings.READ_RATE);
    if (!rate.isEmpty() && !rate.matches("[1-9]\\d{3,17}")) {
      throw new IllegalArgumentException(
          ConsoleSettings.READ_RATE + " must be a number of at least 1000");
    }
    RegistrySettings registry = RegistrySettings.of(properties);
    try {
      return new RecordSettings(
          Masks.of(text(properties, ConsoleSettings.MASKS)),
          rate.isEmpty() ? ConsoleSettings.DEFAULT_READ_RATE : Long.parseLong(rate),
          registry);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(ConsoleSettings.MASKS + ": " + e.getMessage(), e);
    }
  }
}

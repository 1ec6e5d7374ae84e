package io.millrace.cli.cdc.plugin;

import io.debezium.spi.converter.CustomConverter;
import io.debezium.spi.converter.RelationalColumn;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import java.util.Objects;
import java.util.Properties;
import java.util.UUID;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.jspecify.annotations.Nullable;

/// Converts the MariaDB types that Debezium converts wrongly.
public final class MariaDbValues implements CustomConverter<SchemaBuilder, RelationalColumn> {
  private static final int UUID_BYTES = 16;

  private boolean iso;

  @Override
  public void configure(Properties properties) {
    iso = CaptureKeys.FORMAT_ISO.equals(properties.getProperty("format"));
  }

  @Override
  public void converterFor(
      RelationalColumn column, ConverterRegistration<SchemaBuilder> registration) {
    String type = column.typeName().toUpperCase(Locale.ROOT);
    if (type.equals("UUID")) {
      registration.register(
          SchemaBuilder.string().name("io.debezium.data.Uuid").version(1), MariaDbValues::uuid);
    } else if (iso && type.equals("TIME")) {
      // It ranges over 838 hours in both directions, which a time of day cannot express.
      registration.register(SchemaBuilder.string(), value -> Objects.toString(value, null));
    }
  }

  /// The binary log omits trailing zero bytes.
  private static @Nullable String uuid(@Nullable Object value) {
    if (value instanceof byte[] bytes) {
      ByteBuffer padded = ByteBuffer.wrap(Arrays.copyOf(bytes, UUID_BYTES));
      return new UUID(padded.getLong(), padded.getLong()).toString();
    }
    return Objects.toString(value, null);
  }
}

package io.millrace.console.records.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;

/// Writes Avro's logical types as JSON. A value that is invalid for its logical type is written as
/// the underlying number, or as Base64.
///
/// Times have a fixed number of digits, so that a search can compare them as text.
final class AvroLogicalTypes {

  private static final int MAX_DECIMAL_BYTES = 1_000;
  private static final int MAX_SCALE = 1_000;
  private static final int UUID_BYTES = 16;
  private static final int DURATION_BYTES = 12;

  private enum Precision {
    MILLIS(TimeUnit.MILLISECONDS, 3),
    MICROS(TimeUnit.MICROSECONDS, 6),
    NANOS(TimeUnit.NANOSECONDS, 9);

    private final TimeUnit unit;
    private final DateTimeFormatter format;

    Precision(TimeUnit unit, int digits) {
      this.unit = unit;
      this.format = DateTimeFormatter.ofPattern("HH:mm:ss." + "S".repeat(digits), Locale.ROOT);
    }

    String time(long value) {
      return format.format(LocalTime.ofNanoOfDay(unit.toNanos(value)));
    }

    String timestamp(long value) {
      var time = Instant.EPOCH.plus(value, unit.toChronoUnit()).atOffset(ZoneOffset.UTC);
      return time.toLocalDate() + "T" + format.format(time);
    }
  }

  private AvroLogicalTypes() {}

  static void write(JsonGenerator out, Schema schema, long value) throws IOException {
    String text = temporal(typeOf(schema), value);
    if (text == null) {
      out.writeNumber(value);
    } else {
      out.writeString(text);
    }
  }

  private static @Nullable String temporal(String type, long value) {
    try {
      return switch (type) {
        case "date" -> LocalDate.ofEpochDay(value).toString();
        case "time-millis" -> Precision.MILLIS.time(value);
        case "time-micros" -> Precision.MICROS.time(value);
        case "timestamp-millis" -> Precision.MILLIS.timestamp(value) + "Z";
        case "timestamp-micros" -> Precision.MICROS.timestamp(value) + "Z";
        case "timestamp-nanos" -> Precision.NANOS.timestamp(value) + "Z";
        case "local-timestamp-millis" -> Precision.MILLIS.timestamp(value);
        case "local-timestamp-micros" -> Precision.MICROS.timestamp(value);
        case "local-timestamp-nanos" -> Precision.NANOS.timestamp(value);
        default -> null;
      };
    } catch (DateTimeException _) {
      return null;
    }
  }

  static void write(JsonGenerator out, Schema schema, byte[] value) throws IOException {
    String type = typeOf(schema);
    ByteBuffer buffer = ByteBuffer.wrap(value);
    if (type.equals("decimal")) {
      decimal(out, value, schema.getObjectProp("scale") instanceof Integer scale ? scale : 0);
    } else if (type.equals("big-decimal")) {
      var in = new ByteReader(value, 0);
      decimal(out, in.bytes(in.number()), in.number());
    } else if (type.equals("uuid") && value.length == UUID_BYTES) {
      out.writeString(new UUID(buffer.getLong(), buffer.getLong()).toString());
    } else if (type.equals("duration") && value.length == DURATION_BYTES) {
      buffer.order(ByteOrder.LITTLE_ENDIAN);
      long months = Integer.toUnsignedLong(buffer.getInt());
      long days = Integer.toUnsignedLong(buffer.getInt());
      BigDecimal seconds = BigDecimal.valueOf(Integer.toUnsignedLong(buffer.getInt()), 3);
      out.writeString("P" + months + "M" + days + "DT" + seconds + "S");
    } else {
      out.writeBinary(value);
    }
  }

  private static void decimal(JsonGenerator out, byte[] unscaled, long scale) throws IOException {
    if (unscaled.length == 0
        || unscaled.length > MAX_DECIMAL_BYTES
        || scale < -MAX_SCALE
        || scale > MAX_SCALE) {
      out.writeBinary(unscaled);
    } else {
      out.writeNumber(new BigDecimal(new BigInteger(unscaled), (int) scale).toPlainString());
    }
  }

  /// Reads the property itself: Avro's parser ignores a decimal whose precision is missing.
  private static String typeOf(Schema schema) {
    return Objects.requireNonNullElse(schema.getProp("logicalType"), "");
  }
}

package io.millrace.connect.cdc.database;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.regex.Pattern;

/// How a record represents the values of a column type. Each encoding maps a record's value, and
/// the text that a query returns, to one canonical string. No code of Debezium takes part, so a
/// comparison also finds conversion errors.
public enum Encoding {
  TEXT,
  /// A number, or its text.
  NUMBER,
  FLOAT,
  DOUBLE,
  /// Base64 in a record, hexadecimal in a query.
  BYTES,
  /// Base64 of a little-endian number in a record, binary digits in a query.
  BITS,
  /// Base64 of a big-endian number.
  PACKED_NUMBER,
  /// Days since 1970, or ISO text.
  DATE,
  /// Microseconds since 1970 or since midnight, or ISO text.
  MICROS,
  /// Like [#MICROS], but a number in a record counts milliseconds.
  MILLIS,
  /// ISO text. Debezium's seconds can be off by a nanosecond.
  INTERVAL,
  /// A struct in a record, `SRID:WKB` in a query.
  GEOMETRY;

  /// Debezium writes infinite timestamps as numbers, or milliseconds, beyond this.
  private static final long INFINITE = 9_223_372_036_000_000_000L;

  private static final long MICROS_PER_SECOND = 1_000_000;

  private static final Pattern SECONDS = Pattern.compile("-?[\\d.]+(?=S)");

  String ofQuery(String text) {
    return switch (this) {
      case TEXT, BYTES, INTERVAL, GEOMETRY -> text;
      case NUMBER, PACKED_NUMBER, DATE, MICROS, MILLIS -> number(text);
      // Adding zero removes the sign of a negative zero.
      case FLOAT -> Float.toString(Float.parseFloat(text) + 0f);
      case DOUBLE -> Double.toString(Double.parseDouble(text) + 0d);
      case BITS -> new BigInteger("0" + text, 2).toString();
    };
  }

  /// A value that does not have this encoding equals no result of [#ofQuery].
  String ofRecord(JsonNode value) {
    String text = value.isContainerNode() ? value.toString() : value.asText();
    try {
      return switch (this) {
        case TEXT, FLOAT, DOUBLE -> ofQuery(text);
        case NUMBER -> value.isBoolean() ? String.valueOf(value.asInt()) : number(text);
        case INTERVAL ->
            SECONDS
                .matcher(text)
                .replaceFirst(seconds ->
                    number(
                        new BigDecimal(seconds.group())
                            .setScale(6, RoundingMode.HALF_UP)
                            .toString()));
        case BYTES -> hex(text);
        case BITS -> value.isBoolean() ? String.valueOf(value.asInt()) : littleEndian(text);
        case PACKED_NUMBER -> new BigInteger(Base64.getDecoder().decode(text)).toString();
        case DATE ->
            value.isNumber()
                ? text
                : String.valueOf(LocalDate.parse(text, DateTimeFormatter.ISO_DATE).toEpochDay());
        case MICROS, MILLIS -> value.isNumber() ? micros(value.asLong()) : micros(text);
        case GEOMETRY -> value.path("srid").asInt() + ":" + hex(value.path("wkb").asText());
      };
    } catch (IllegalArgumentException | DateTimeException | ArithmeticException _) {
      return "invalid " + value;
    }
  }

  private static String number(String text) {
    return switch (text) {
      case "NaN", "NAN" -> "NaN";
      case "Infinity", "infinity", "POSITIVE_INFINITY" -> "Infinity";
      case "-Infinity", "-infinity", "NEGATIVE_INFINITY" -> "-Infinity";
      default -> new BigDecimal(text).stripTrailingZeros().toPlainString();
    };
  }

  private static String hex(String base64) {
    return HexFormat.of().formatHex(Base64.getDecoder().decode(base64));
  }

  private static String littleEndian(String base64) {
    byte[] bytes = Base64.getDecoder().decode(base64);
    byte[] reversed = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      reversed[i] = bytes[bytes.length - 1 - i];
    }
    return new BigInteger(1, reversed).toString();
  }

  private String micros(long count) {
    if (count > INFINITE || count < -INFINITE) {
      return count > 0 ? "Infinity" : "-Infinity";
    }
    return String.valueOf(this == MILLIS ? Math.multiplyExact(count, 1_000) : count);
  }

  private static String micros(String iso) {
    if (iso.endsWith("nfinity")) {
      return number(iso);
    }
    Duration elapsed;
    if (iso.startsWith("P")) {
      elapsed = Duration.parse(iso);
    } else if (iso.contains("T")) {
      OffsetDateTime time = OffsetDateTime.parse(iso);
      if (Math.abs(time.toEpochSecond()) > INFINITE / 1_000) {
        return time.getYear() > 0 ? "Infinity" : "-Infinity";
      }
      elapsed = Duration.ofSeconds(time.toEpochSecond(), time.getNano());
    } else {
      elapsed =
          Duration.ofNanos(
              OffsetTime.parse(iso)
                  .withOffsetSameInstant(ZoneOffset.UTC)
                  .toLocalTime()
                  .toNanoOfDay());
    }
    return String.valueOf(
        Math.multiplyExact(elapsed.toSeconds(), MICROS_PER_SECOND) + elapsed.getNano() / 1_000);
  }
}

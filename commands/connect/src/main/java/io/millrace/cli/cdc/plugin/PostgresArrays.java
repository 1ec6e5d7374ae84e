package io.millrace.cli.cdc.plugin;

import io.debezium.spi.converter.CustomConverter;
import io.debezium.spi.converter.RelationalColumn;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.jspecify.annotations.Nullable;

/// Converts arrays of enums, addresses and ranges from their text. Debezium needs the connection
/// that has read them, but closes it after the first chunk of an incremental snapshot. It also
/// rejects NULL in an array of enums. In both cases, it would publish null for the whole array.
public final class PostgresArrays implements CustomConverter<SchemaBuilder, RelationalColumn> {
  /// Returns the oids for the property `oids`.
  static final String TYPES =
      """
      SELECT typarray FROM pg_type WHERE typtype = 'e' OR typname IN (
        'inet', 'cidr', 'macaddr', 'macaddr8', 'int4range', 'int8range', 'numrange', 'daterange', 'tsrange', 'tstzrange')
      """;

  private static final Pattern ELEMENT = Pattern.compile("(?s)\"((?:[^\"\\\\]|\\\\.)*+)\"|[^{},]+");

  private List<String> oids = List.of();

  @Override
  public void configure(Properties properties) {
    oids = List.of(properties.getProperty("oids", "").split(","));
  }

  @Override
  public void converterFor(
      RelationalColumn column, ConverterRegistration<SchemaBuilder> registration) {
    if (oids.contains(Integer.toUnsignedString(column.nativeType()))) {
      registration.register(
          SchemaBuilder.array(Schema.OPTIONAL_STRING_SCHEMA).optional(), PostgresArrays::convert);
    }
  }

  private static @Nullable List<?> convert(@Nullable Object value) {
    return switch (value) {
      case null -> null;
      case List<?> elements -> elements.stream().map(each -> Objects.toString(each, null)).toList();
      case java.sql.Array _, String _ -> parse(value.toString());
      // Debezium's marker for an unchanged TOAST value.
      default -> List.of("__debezium_unavailable_value");
    };
  }

  private static List<@Nullable String> parse(String literal) {
    List<@Nullable String> elements = new ArrayList<>();
    for (Matcher element = ELEMENT.matcher(literal.substring(literal.indexOf('{') + 1));
        element.find(); ) {
      if (element.group(1) != null) {
        elements.add(element.group(1).replaceAll("(?s)\\\\(.)", "$1"));
      } else {
        elements.add(element.group().equals("NULL") ? null : element.group());
      }
    }
    return elements;
  }
}

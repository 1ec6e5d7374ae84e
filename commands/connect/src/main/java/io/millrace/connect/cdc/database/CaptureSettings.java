package io.millrace.connect.cdc.database;

import io.millrace.cli.cdc.plugin.CaptureKeys;
import io.millrace.toolkit.CommandFailure;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The effect of a connector's properties on its records.
public record CaptureSettings(Map<String, String> config) {
  /// The allow-list for `--set`: properties without an effect on the rows in a topic, and those
  /// that the preflight evaluates.
  private static final Pattern UNDERSTOOD =
      Pattern.compile(
          String.join(
              "|",
              "(topic\\.creation|producer\\.override|admin\\.override|schema\\.history\\.internal\\.(kafka|producer|consumer))\\..+",
              "database\\.(password|ssl.*|server\\.id)",
              "max\\.(batch|queue)\\.size.*",
              "(poll|status\\.update)\\.interval\\.ms",
              "snapshot\\.(fetch\\.size|max\\.threads|delay\\.ms|lock\\.timeout\\.ms)",
              "incremental\\.snapshot\\.chunk\\.size",
              "(slot|publication)\\.name",
              "topic\\.prefix",
              "column\\.(in|ex)clude\\.list",
              "tombstones\\.on\\.delete",
              "(decimal|binary|interval)\\.handling\\.mode",
              "time\\.precision\\.mode",
              "exactly\\.once\\.support",
              "provide\\.transaction\\.metadata",
              "extended\\.headers\\.enabled"));

  /// Properties that change the topics, keys or envelopes.
  private static final Pattern RESHAPING =
      Pattern.compile(
          "transforms|message\\.key\\.columns|topic\\.(naming\\.strategy|delimiter)|field\\.name\\.adjustment\\.mode");

  public static List<Finding> check(Collection<String> overridden) {
    return overridden.stream()
        .filter(key -> !UNDERSTOOD.matcher(key).matches())
        .map(key ->
            Finding.warning(
                "setting",
                "--set " + key + " is untested, so topics may differ from their tables",
                "-- Omit it, or check the result with millrace cdc verify."))
        .toList();
  }

  /// A property with which records cannot be compared with rows.
  public Optional<String> reshapedBy() {
    return config.keySet().stream()
        .filter(key ->
            (RESHAPING.matcher(key).matches() && !is(key, ""))
                || (key.matches("(key|value)\\.converter") && !get(key).endsWith(".JsonConverter"))
                || (key.endsWith(".converter.schemas.enable") && !is(key, "false")))
        .findFirst();
  }

  /// Empty if the property is not set.
  public String get(String key) {
    return config.getOrDefault(key, "");
  }

  boolean is(String key, String... values) {
    return Stream.of(values).anyMatch(get(key)::equalsIgnoreCase);
  }

  /// Whether the connector runs with Millrace's plug-in.
  public boolean hasPlugin() {
    return get("connector.class").startsWith(CaptureKeys.PACKAGE);
  }

  public boolean includes(Table table) {
    return get(Table.INCLUDE_LIST).isEmpty()
        ? !lists("table.exclude.list", table.toString())
        : lists(Table.INCLUDE_LIST, table.toString());
  }

  /// Whether the records' values have the column, unmasked.
  public boolean includes(Table table, Column column) {
    String name = table + "." + column.name();
    return (get("column.include.list").isEmpty() || lists("column.include.list", name))
        && config.keySet().stream()
            .noneMatch(
                key -> key.matches("column\\.(exclude|mask|truncate)\\..+") && lists(key, name));
  }

  private boolean lists(String key, String name) {
    try {
      return Stream.of(get(key).split(","))
          .anyMatch(pattern -> name.matches("(?i)" + pattern.strip()));
    } catch (PatternSyntaxException e) {
      throw CommandFailure.usage(
          key + " has an invalid regular expression: " + e.getDescription(), "");
    }
  }

  boolean hasTextDecimals() {
    return is("decimal.handling.mode", "string");
  }

  boolean hasBase64Bytes() {
    return is("binary.handling.mode", "", "bytes", "base64");
  }

  boolean hasPackedNumbers() {
    return is("bigint.unsigned.handling.mode", "precise")
        && !is("value.converter.decimal.format", "numeric");
  }

  Column.@Nullable Reader temporal(String expression, Encoding encoding) {
    return is("time.precision.mode", "", "isostring")
        ? new Column.Reader(expression, encoding)
        : null;
  }
}

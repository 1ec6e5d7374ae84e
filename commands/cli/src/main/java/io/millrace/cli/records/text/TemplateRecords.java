package io.millrace.cli.records.text;

import io.millrace.cli.records.text.Template.Field;
import io.millrace.cli.records.text.Template.Form;
import io.millrace.cli.records.text.Template.Part;
import io.millrace.toolkit.input.DoubtfulInput;
import io.millrace.toolkit.input.TextInput;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads what [TemplatePrinter] wrote. A key ends at the first text that may follow it, a value at
/// the last one. So a value may hold spaces where `--format '%k %v\n'` has one.
///
/// A record takes as many lines as the format has.
public final class TemplateRecords implements RecordReader {
  private static final String HEADERS = "(?:[^=,]+=[^,]*(?:,[^=,]+=[^,]*)*)?";

  private final Lines lines;
  private final TextRules rules;
  private final int linesEach;
  private final List<Part.Value> values = new ArrayList<>();
  private final Pattern pattern;

  public TemplateRecords(InputStream in, TextRules rules, Template template) {
    this.lines = new Lines(in);
    this.rules = rules;
    var expression = new StringBuilder();
    var literals = new StringBuilder();
    for (Part part : template.parts()) {
      switch (part) {
        case Part.Literal(String text) -> {
          literals.append(text);
          byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
          expression.append(Pattern.quote(new String(utf8, StandardCharsets.ISO_8859_1)));
        }
        case Part.Value value -> {
          values.add(value);
          expression.append('(').append(expression(value)).append(')');
        }
      }
    }
    // Each line ends one record, whether or not the format says so.
    int breaks = (int) literals.chars().filter(each -> each == '\n').count();
    boolean ended = literals.toString().endsWith("\n");
    linesEach = ended ? breaks : breaks + 1;
    pattern = Pattern.compile(expression + (ended ? "" : "\\n"), Pattern.DOTALL);
  }

  private static String expression(Part.Value value) {
    return switch (value.field()) {
      case TOPIC -> "[a-zA-Z0-9._-]+";
      case PARTITION, OFFSET, KEY_BYTES, VALUE_BYTES -> "-?\\d+";
      case TIMESTAMP -> value.form() == Form.ISO ? "[-0-9T:.Z]+" : "-?\\d+";
      case HEADERS -> HEADERS;
      case KEY, VALUE ->
          switch (value.form()) {
            case HEX -> "(?:[0-9a-fA-F]{2})*+";
            case BASE64 -> "[A-Za-z0-9+/=]*+";
            case PLAIN, ISO -> value.field() == Field.KEY ? ".*?" : ".*";
          };
    };
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    var text = new ByteArrayOutputStream();
    long start = 0;
    for (int i = 0; i < linesEach; i++) {
      byte[] line = lines.next();
      while (line != null && i == 0 && Lines.isBlank(line)) {
        line = lines.next();
      }
      if (line == null) {
        break;
      }
      rules.check(lines, line);
      start = start == 0 ? lines.number() : start;
      text.writeBytes(line);
      text.write('\n');
    }
    if (start == 0) {
      return null;
    }
    // A byte a character, so that bytes which are no text pass through.
    Matcher match = pattern.matcher(text.toString(StandardCharsets.ISO_8859_1));
    try {
      if (match.matches()) {
        return record(match, start, text.size());
      }
    } catch (IllegalArgumentException | DateTimeException _) {
      // Base64, a time or a number that is none.
    }
    throw DoubtfulInput.at(
        start,
        "does not match --format: \"" + TextInput.quoted(text.toByteArray(), 0) + "\"",
        "for example: --format '%k %v\\n' for lines of key, space, value");
  }

  private InputRecord record(Matcher match, long line, int inputBytes) {
    String topic = null;
    Integer partition = null;
    Long timestamp = null;
    byte[] key = null;
    byte[] value = null;
    List<InputRecord.Header> headers = List.of();
    for (int i = 0; i < values.size(); i++) {
      Part.Value part = values.get(i);
      String text = match.group(i + 1);
      switch (part.field()) {
        case TOPIC -> topic = text;
        case PARTITION -> partition = Integer.valueOf(text);
        case TIMESTAMP -> timestamp = timestamp(text, part.form());
        case KEY -> key = rules.nullable(bytes(text, part.form()));
        case VALUE -> value = rules.nullable(bytes(text, part.form()));
        case HEADERS -> headers = headers(text);
        // Where a record stood before says nothing about where it will stand.
        case OFFSET, KEY_BYTES, VALUE_BYTES -> {}
      }
    }
    return new InputRecord(line, inputBytes, topic, partition, timestamp, key, value, headers);
  }

  private static @Nullable Long timestamp(String text, Form form) {
    long ms = form == Form.ISO ? Instant.parse(text).toEpochMilli() : Long.parseLong(text);
    return ms < 0 ? null : ms;
  }

  private static byte[] bytes(String text, Form form) {
    return switch (form) {
      case HEX -> HexFormat.of().parseHex(text);
      case BASE64 -> Base64.getDecoder().decode(text);
      case PLAIN, ISO -> text.getBytes(StandardCharsets.ISO_8859_1);
    };
  }

  private static List<InputRecord.Header> headers(String text) {
    List<InputRecord.Header> headers = new ArrayList<>();
    for (String header : text.isEmpty() ? new String[0] : text.split(",", -1)) {
      int equals = header.indexOf('=');
      byte[] name = header.substring(0, equals).getBytes(StandardCharsets.ISO_8859_1);
      byte[] value = header.substring(equals + 1).getBytes(StandardCharsets.ISO_8859_1);
      headers.add(new InputRecord.Header(new String(name, StandardCharsets.UTF_8), value));
    }
    return headers;
  }
}

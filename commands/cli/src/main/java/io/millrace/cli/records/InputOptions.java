package io.millrace.cli.records;

import io.millrace.cli.records.text.CsvRecords;
import io.millrace.cli.records.text.DumpRecords;
import io.millrace.cli.records.text.Escapes;
import io.millrace.cli.records.text.JsonRecords;
import io.millrace.cli.records.text.RecordReader;
import io.millrace.cli.records.text.Template;
import io.millrace.cli.records.text.TemplateRecords;
import io.millrace.cli.records.text.TextRecords;
import io.millrace.cli.records.text.TextRules;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.input.TextInput;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// Where `produce` reads from, and how it takes what it reads.
final class InputOptions {
  private static final int SAMPLE_BYTES = 1 << 13;
  private static final String BINARY = "binary";

  /// What the input is made of.
  enum Form {
    LINES,
    JSON,
    CSV,
    DUMP
  }

  @Option(
      names = {"-f", "--file"},
      paramLabel = "FILE",
      description = "Read this file instead of standard input.")
  @Nullable Path file;

  @Option(
      names = {"-i", "--input"},
      paramLabel = "FORM",
      description = {
        "lines: each line is a value (default).",
        "json: JSON values, one a line or in one array.",
        "csv: a table; each row becomes a JSON object.",
        "dump: what `consume --json` printed, with partitions, times and headers."
      })
  @Nullable Form form;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "Lines as `consume --format` printed them, e.g. '%%k %%v\\n'.")
  @Nullable String format;

  @Option(
      names = {"-K", "--key-separator"},
      paramLabel = "TEXT",
      description = "Each line is key, TEXT, value. \\t is a tab.")
  @Nullable String keySeparator;

  @Option(
      names = "--key-field",
      paramLabel = "NAME",
      description =
          "Take the key from this JSON field or CSV column. JSON input is one object per line,"
              + " or one array of objects.")
  @Nullable String keyField;

  @Option(
      names = "--key-optional",
      description = "Accept records that lack the key, and write them with a null key.")
  boolean keyOptional;

  @Option(
      names = "--array",
      description = "The input may be one JSON array; each of its elements is a record.")
  boolean array;

  @Option(
      names = "--null",
      paramLabel = "TEXT",
      description = "Treat a key or value equal to TEXT as null; a null value is a tombstone.")
  @Nullable String nullText;

  @Option(
      names = "--encoding",
      paramLabel = "NAME",
      description = {
        "The input's encoding, e.g. windows-1252 (default: by byte order mark, else UTF-8).",
        "binary sends the bytes unchanged."
      })
  @Nullable String encoding;

  @Option(
      names = "--delimiter",
      paramLabel = "CHAR",
      description = "The CSV delimiter (default: detected).")
  @Nullable String delimiter;

  private @Nullable Template template;
  private @Nullable Charset charset;

  /// Checks the options together.
  ///
  /// @throws CommandFailure if they contradict each other
  void resolve() {
    int ways =
        (keySeparator == null ? 0 : 1) + (keyField == null ? 0 : 1) + (format == null ? 0 : 1);
    if (ways > 1) {
      throw CommandFailure.usage(
          "--key-separator, --key-field and --format exclude each other", "");
    }
    if (form != null && form != Form.LINES && (keySeparator != null || format != null)) {
      throw CommandFailure.usage("--key-separator and --format need --input lines", "");
    }
    if (keyField != null && (form == Form.LINES || form == Form.DUMP)) {
      throw CommandFailure.usage("--key-field needs --input json or csv", "");
    }
    if (keySeparator != null) {
      keySeparator = Escapes.replace("--key-separator", keySeparator);
      if (keySeparator.isEmpty()) {
        throw CommandFailure.usage("--key-separator is empty", "for example: -K :");
      }
    }
    if (delimiter != null
        && (delimiter = Escapes.replace("--delimiter", delimiter)).length() != 1) {
      throw CommandFailure.usage(
          "--delimiter must be one character", "for example: --delimiter ';'");
    }
    template = format == null ? null : Template.parse(format);
    if (encoding != null && !encoding.equals(BINARY)) {
      try {
        charset = Charset.forName(encoding);
      } catch (IllegalArgumentException _) {
        throw CommandFailure.usage(
            "--encoding " + encoding + " is not known", "for example: windows-1252, UTF-16LE, GBK");
      }
    }
  }

  /// Opens the input.
  Input open(Console console) throws IOException {
    if (file != null) {
      return FileInput.of(file);
    }
    Input redirected = console.in() == System.in ? FileInput.ofStandardInput() : null;
    return redirected == null ? new StreamInput(console.in()) : redirected;
  }

  /// What the user calls the input.
  String name() {
    return file == null ? "standard input" : file.toString();
  }

  /// Whether records are expected to have keys.
  boolean hasKeys() {
    return keySeparator != null || keyField != null || format != null && format.contains("%k");
  }

  /// Whether each line is a value, because no option says otherwise.
  boolean isPlain() {
    return form == null && !array && !hasKeys() && format == null;
  }

  /// Whether the records may say themselves where they go.
  boolean namesTopics() {
    return form == Form.DUMP || format != null && format.contains("%t");
  }

  /// The records in these bytes.
  ///
  /// @param notes receives messages for the user
  RecordReader read(InputStream bytes, Consumer<String> notes) throws IOException {
    boolean binary = BINARY.equals(encoding);
    var in = new BufferedInputStream(binary ? bytes : TextInput.utf8(bytes, charset), SAMPLE_BYTES);
    in.mark(SAMPLE_BYTES);
    byte[] sample = new byte[SAMPLE_BYTES];
    int count = in.read(sample);
    in.reset();
    var rules =
        new TextRules(
            !binary && !isBinary(sample, count),
            keyOptional,
            nullText == null ? null : nullText.getBytes(StandardCharsets.UTF_8));
    if (template != null) {
      return new TemplateRecords(in, rules, template);
    }
    boolean json = keyField != null || array && isArray(sample, count);
    return switch (form == null ? json ? Form.JSON : Form.LINES : form) {
      case LINES ->
          new TextRecords(
              in,
              rules,
              keySeparator == null ? null : keySeparator.getBytes(StandardCharsets.UTF_8));
      case JSON -> new JsonRecords(in, keyField, keyOptional);
      case CSV ->
          new CsvRecords(in, delimiter == null ? null : delimiter.charAt(0), keyField, notes);
      case DUMP -> new DumpRecords(in);
    };
  }

  /// Whether the input begins with control characters that text does not have.
  private static boolean isBinary(byte[] sample, int count) {
    for (int i = 0; i < count; i++) {
      byte each = sample[i];
      if (each >= 0 && each < ' ' && "\t\n\r\f\b\033".indexOf(each) < 0) {
        return true;
      }
    }
    return false;
  }

  private static boolean isArray(byte[] sample, int count) {
    int at = 0;
    while (at < count && Character.isWhitespace(sample[at])) {
      at++;
    }
    return at < count && sample[at] == '[';
  }
}

package io.millrace.cli.records;

import io.millrace.cli.records.text.InputRecord;
import io.millrace.cli.records.text.RecordReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/// Reads text as `produce` would, with its options.
final class Reading {
  private Reading() {}

  /// The records as `key=value`; `-` is null.
  static List<String> read(String input, String... options) throws IOException {
    return records(input.getBytes(StandardCharsets.UTF_8), options).stream()
        .map(each -> text(each.key()) + "=" + text(each.value()))
        .toList();
  }

  static List<InputRecord> records(byte[] input, String... options) throws IOException {
    return records(input, _ -> {}, options);
  }

  static List<InputRecord> records(byte[] input, Consumer<String> notes, String... options)
      throws IOException {
    RecordReader reader = options(options).read(new ByteArrayInputStream(input), notes);
    List<InputRecord> records = new ArrayList<>();
    for (InputRecord next = reader.next(); next != null; next = reader.next()) {
      records.add(next);
    }
    return records;
  }

  static InputOptions options(String... options) {
    var parsed = new InputOptions();
    CommandSpec spec = CommandSpec.create();
    spec.addMixin("input", CommandSpec.forAnnotatedObject(parsed));
    new CommandLine(spec).setCaseInsensitiveEnumValuesAllowed(true).parseArgs(options);
    parsed.resolve();
    return parsed;
  }

  static String text(byte @Nullable [] bytes) {
    return bytes == null ? "-" : new String(bytes, StandardCharsets.UTF_8);
  }
}

package io.millrace.cli.records.text;

import static io.millrace.metadata.json.JsonStreams.FACTORY;

import com.fasterxml.jackson.core.JsonGenerator;
import io.millrace.toolkit.input.CsvTable;
import io.millrace.toolkit.input.DoubtfulInput;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Each row of a table is a JSON object; the header gives the names. Every cell stays the text that
/// it is: nobody guesses what `1.234` or `01/02/2026` means. The key may be a column.
public final class CsvRecords implements RecordReader {

  private final CsvTable table;
  private final int keyColumn;
  private final @Nullable DoubtfulInput unmet;

  /// @param delimiter what separates cells; null to go by the table
  /// @param keyField the column with the keys; null for records without keys
  /// @param notes receives the skipped lines and other messages for the user
  public CsvRecords(
      InputStream in,
      @Nullable Character delimiter,
      @Nullable String keyField,
      Consumer<String> notes)
      throws IOException {
    table = CsvTable.of(in, delimiter, notes);
    keyColumn = keyField == null ? -1 : column(table.names(), keyField);
    unmet =
        keyField == null || keyColumn >= 0 || table.names().isEmpty()
            ? null
            : DoubtfulInput.from(
                table.line(),
                "there is no column \"" + keyField + "\", but " + String.join(", ", table.names()),
                "check --key-field");
  }

  private static int column(List<String> names, String wanted) {
    int exact = names.indexOf(wanted);
    if (exact >= 0) {
      return exact;
    }
    List<String> alike = names.stream().filter(wanted::equalsIgnoreCase).toList();
    return alike.size() == 1 ? names.indexOf(alike.getFirst()) : -1;
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    if (unmet != null) {
      throw unmet;
    }
    List<String> row = table.next();
    if (row == null) {
      return null;
    }
    var json = new StringWriter();
    try (JsonGenerator generator = FACTORY.createGenerator(json)) {
      generator.writeStartObject();
      for (int i = 0; i < row.size(); i++) {
        generator.writeStringField(table.names().get(i), row.get(i));
      }
      generator.writeEndObject();
    }
    byte[] value = json.toString().getBytes(StandardCharsets.UTF_8);
    String key = keyColumn < 0 ? "" : row.get(keyColumn);
    return InputRecord.of(
        table.line(),
        value.length,
        key.isEmpty() ? null : key.getBytes(StandardCharsets.UTF_8),
        value);
  }
}

package io.millrace.console.records.export;

import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.value.Content;
import io.millrace.admin.records.view.TopicView;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// A table for spreadsheets. Fields of JSON become columns, those that the first records have. An
/// array is one cell. A value that has further fields also stands whole in the last column.
public final class CsvTable implements RecordFile {

  /// So many records decide on the columns.
  private static final int LOOKED_AT = 100;

  private static final int MOST_WAITING_BYTES = 4 << 20;
  private static final int MOST_COLUMNS = 100;

  /// @param complete whether the fields hold all of the value
  private record Row(
      List<String> place, Map<String, String> fields, boolean complete, String value) {}

  private final TopicView view;
  private final OutputStream out;
  private final List<Row> waiting = new ArrayList<>();
  private final Set<String> columns = new LinkedHashSet<>();
  private long waitingBytes;
  private boolean begun;

  public CsvTable(TopicView view, OutputStream out) {
    this.view = view;
    this.out = out;
  }

  @Override
  public void accept(StoredRecord record) throws IOException {
    Row row = row(record);
    if (begun) {
      write(row);
      return;
    }
    waiting.add(row);
    waitingBytes += record.size();
    if (waiting.size() == LOOKED_AT || waitingBytes > MOST_WAITING_BYTES) {
      begin();
    }
  }

  private Row row(StoredRecord record) {
    List<String> place =
        List.of(
            Integer.toString(record.partition()),
            Long.toString(record.offset()),
            record.timestamp() < 0 ? "" : Instant.ofEpochMilli(record.timestamp()).toString(),
            text(view.key(record)),
            headers(record));
    Content value = view.value(record);

    Map<String, String> fields = new LinkedHashMap<>();
    boolean[] lacking = {false};
    value.columns((path, text) -> {
      boolean full = fields.size() == MOST_COLUMNS;
      lacking[0] |= full || path.isEmpty() || fields.putIfAbsent(path, text) != null;
      return full;
    });
    return new Row(place, fields, !lacking[0] && !fields.isEmpty(), text(value));
  }

  private String headers(StoredRecord record) {
    StringBuilder all = new StringBuilder();
    for (StoredRecord.Header header : record.headers()) {

      all.append(all.isEmpty() ? "" : "\n")
          .append(header.name())
          .append('=')
          .append(text(view.header(header)));
    }
    return all.toString();
  }

  private static String text(Content content) {
    return Objects.requireNonNullElse(content.text(), "");
  }

  private void begin() throws IOException {
    begun = true;
    for (Row row : waiting) {
      row.fields.keySet().stream()
          .takeWhile(_ -> columns.size() < MOST_COLUMNS)
          .forEach(columns::add);
    }
    List<String> names = new ArrayList<>(List.of("partition", "offset", "time", "key", "headers"));
    for (String column : columns) {
      String name = column;
      while (name.equals("value") || names.contains(name)) {
        name = "value." + name;
      }
      names.add(name);
    }
    names.add("value");
    // Without this mark, spreadsheets take UTF-8 for something else.
    out.write("\ufeff".getBytes(StandardCharsets.UTF_8));
    write(names);
    for (Row row : waiting) {
      write(row);
    }
    waiting.clear();
  }

  private void write(Row row) throws IOException {
    boolean fits = row.complete && columns.containsAll(row.fields.keySet());
    List<String> cells = new ArrayList<>(row.place);
    for (String column : columns) {
      cells.add(row.fields.getOrDefault(column, ""));
    }
    cells.add(fits ? "" : row.value);
    write(cells);
  }

  private void write(List<String> cells) throws IOException {
    String line = cells.stream().map(Cells::of).collect(Collectors.joining(",", "", "\r\n"));
    out.write(line.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void finish() throws IOException {
    if (!begun) {
      begin();
    }
  }
}

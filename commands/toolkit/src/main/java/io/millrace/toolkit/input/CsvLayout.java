package io.millrace.toolkit.input;

import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;

/// The first rows of a table, split at one delimiter: a preamble, the header and the body.
///
/// @param lines the text of the sample
/// @param rows empty if the first row is missing or malformed
/// @param headerIndex the header's place in `rows`
record CsvLayout(char delimiter, List<String> lines, List<CsvRow> rows, int headerIndex) {
  private static final int MAX_PREAMBLE_ROWS = 20;

  static CsvLayout of(String sample, char delimiter) throws IOException {
    List<CsvRow> rows = new ArrayList<>();
    var reader = new CsvRows(new StringReader(sample), delimiter);
    try {
      for (CsvRow row = reader.next(); row != null; row = reader.next()) {
        rows.add(row);
      }
    } catch (DoubtfulInput _) {
      // The rows before it decide. If this delimiter is chosen, the table reports the error.
    }
    var plain = new CsvLayout(delimiter, sample.lines().toList(), rows, 0);
    CsvLayout layout = plain.withHeader(plain.afterDetails());
    while (layout.startsWithTitle()) {
      layout = layout.withHeader(layout.headerIndex + 1);
    }
    return layout.isTable() ? layout : plain;
  }

  private CsvLayout withHeader(int index) {
    return new CsvLayout(delimiter, lines, rows, index);
  }

  /// Reports and bank statements start with pairs of label and value, and an empty row.
  private int afterDetails() {
    int end = Math.min(rows.size() - 1, MAX_PREAMBLE_ROWS);
    for (int i = 0; i < end; i++) {
      if (rows.get(i).filled() > 2) {
        return rows.get(i).afterGap() && !rows.get(i).hasNumber() ? i : 0;
      }
    }
    return 0;
  }

  private boolean startsWithTitle() {
    if (headerIndex + 1 >= rows.size() || hasRowNames()) {
      return false;
    }
    CsvRow row = header();
    CsvRow next = body().getFirst();
    if (row.cell(0).startsWith("# ") && (row.size() != next.size() || row.cell(0).contains(": "))) {
      return true;
    }
    // Spreadsheets pad a title with empty cells.
    boolean padded = row.width() == 1 && next.filled() > 2 && !next.hasNumber();
    return row.filled() == 1 && (row.size() == 1 || next.afterGap() || padded);
  }

  /// Whether the delimiter yields several columns. A few rows at the end of a single column that
  /// happen to contain it are no table below a preamble.
  boolean isTable() {
    if (rows.isEmpty() || columns() < 2) {
      return false;
    }
    long split = body().stream().filter(row -> row.size() > 1).count();
    return headerIndex == 0
        || 2 * split >= body().size() && (header().afterGap() || split + 1 >= headerIndex);
  }

  /// R's `write.table` starts each row with its name, and has no header cell for it. Unquoted
  /// delimiters in values look the same, so other than tabs and spaces they need R's quotes.
  boolean hasRowNames() {
    List<CsvRow> body = body();
    int columns = header().size() + 1;
    return !body.isEmpty()
        && (body.getFirst().hasNumber() || delimiter == ' ')
        && body.stream().allMatch(row -> row.size() == columns && !row.cell(0).isEmpty())
        && body.stream().anyMatch(row -> row.width() == columns)
        && body.stream().map(row -> row.cell(0)).distinct().count() == body.size()
        && (isQuoted(header()) && body.stream().allMatch(this::isQuoted)
            || (delimiter == '\t' || delimiter == ' ') && columns > 2);
  }

  CsvRow header() {
    return rows.get(headerIndex);
  }

  List<CsvRow> body() {
    return rows.subList(headerIndex + 1, rows.size());
  }

  int columns() {
    return header().size() + (hasRowNames() ? 1 : 0);
  }

  /// The number of rows that do not fit the header, or in which the delimiter cuts a quoted cell.
  long misfits() {
    int columns = columns();
    return body().stream()
        .filter(row -> row.size() < header().width() || row.width() > columns || hasOpenQuote(row))
        .count();
  }

  private static boolean hasOpenQuote(CsvRow row) {
    return row.cells().stream()
        .anyMatch(cell -> cell.chars().filter(each -> each == '"').count() % 2 == 1);
  }

  /// Whether the delimiter is part of a name, as in `time (hh:mm)` or `order #`.
  boolean cutsAName() {
    return header().width() < 2 && !hasRowNames() && !header().cell(0).isEmpty()
        || !isQuoted(header())
            && header().cells().stream().anyMatch(name -> name.contains("(") != name.contains(")"));
  }

  /// Whether the row that includes this line has several cells.
  boolean splits(long line) {
    return rows.getLast().line() >= line
        && rows.reversed().stream()
            .filter(row -> row.line() <= line)
            .limit(1)
            .anyMatch(row -> row.size() > 1);
  }

  boolean isQuoted(CsvRow row) {
    return text(row).startsWith("\"");
  }

  /// The first line of a row, as it was written.
  String text(CsvRow row) {
    return row.line() <= lines.size() ? lines.get((int) row.line() - 1) : "";
  }
}

package io.millrace.toolkit.input;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/// The named columns of a table, and the check that a row fits them.
///
/// The first column may lack a name, as the index of pandas and R does. Any other column without a
/// name must be empty, and is left out.
final class CsvColumns {
  private static final String HEADER_REMEDY = "the first row must name each column";

  private final List<String> names = new ArrayList<>();

  /// For each name, its place in a row.
  private final List<Integer> places = new ArrayList<>();

  private final List<CsvRow> sample;

  /// @throws DoubtfulInput if the header does not name the columns
  CsvColumns(CsvLayout layout) {
    sample = layout.body();
    CsvRow header = layout.header();
    int shift = layout.hasRowNames() ? 1 : 0;
    int columns = layout.columns();
    if (!sample.isEmpty() && sample.stream().allMatch(row -> row.width() > columns)) {
      throw DoubtfulInput.from(
          header.line(),
          "the header has " + columns + " cells, the next row " + sample.getFirst().width(),
          "remove the lines above the header row, name every column, or quote the cells that hold"
              + " the separator");
    }
    for (int place = 0; place < columns; place++) {
      add(header.line(), place, place < shift ? "" : header.cell(place - shift));
    }
    if (header.isNumber(0) && sample.stream().allMatch(row -> row.isNumber(0)) && !labels(header)) {
      throw DoubtfulInput.from(
          header.line(), "the header is missing: this row holds values", HEADER_REMEDY);
    }
  }

  /// pandas numbers the columns that have no names, and wide tables have a date or a step of a
  /// series above each column.
  private boolean labels(CsvRow header) {
    return header.cell(0).equals("0") && header.cell(1).equals("1")
        || header.isDates() && sample.stream().noneMatch(CsvRow::isDates)
        || header.isSeries() && sample.stream().noneMatch(CsvRow::isSeries);
  }

  private void add(long line, int place, String name) {
    if (name.isEmpty() && sample.stream().allMatch(row -> row.cell(place).isEmpty())) {
      return;
    }
    if (name.isEmpty() && !names.isEmpty()) {
      throw DoubtfulInput.from(line, "column " + (place + 1) + " has no name", HEADER_REMEDY);
    }
    String chosen = name.isEmpty() ? "column" + (place + 1) : name;
    if (names.contains(chosen)) {
      throw DoubtfulInput.from(line, "two columns named " + chosen, HEADER_REMEDY);
    }
    names.add(chosen);
    places.add(place);
  }

  List<String> names() {
    return names;
  }

  boolean isShort(CsvRow row) {
    return row.size() <= places.getLast();
  }

  /// One value for each name.
  ///
  /// @throws DoubtfulInput if the row does not fit
  List<String> values(CsvRow row) {
    int columns = places.getLast() + 1;
    if (row.width() > columns) {
      throw misfit(row, row.width(), "a cell that holds the separator needs quotes");
    }
    if (isShort(row) && sample.stream().noneMatch(other -> isModel(other, row))) {
      throw misfit(row, row.size(), "add the missing cells, or remove the line");
    }
    List<String> values = places.stream().map(row::cell).toList();
    if (places.size() < columns
        && values.stream().filter(value -> !value.isBlank()).count() < row.filled()) {
      throw DoubtfulInput.at(row.line(), "a value in a column without a name", HEADER_REMEDY);
    }
    return values;
  }

  /// Excel omits the empty cells at the end of some rows. A cell that is missing elsewhere would
  /// shift values, so a complete row must end as early, and have numbers in the same columns.
  private boolean isModel(CsvRow complete, CsvRow row) {
    return !isShort(complete)
        && row.size() > 1
        && complete.width() <= row.size()
        && IntStream.range(0, row.size())
            .filter(place -> !complete.cell(place).isEmpty() && !row.cell(place).isEmpty())
            .allMatch(place -> complete.isNumber(place) == row.isNumber(place));
  }

  private DoubtfulInput misfit(CsvRow row, int cells, String remedy) {
    return DoubtfulInput.at(
        row.line(),
        "the row has " + cells + " cells, the header " + (places.getLast() + 1),
        remedy + "; --delimiter names another separator");
  }
}

package io.millrace.toolkit.input;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// A row of a table that has at least one value.
///
/// @param line its first line, from 1
/// @param afterGap whether an empty row precedes it
record CsvRow(long line, List<String> cells, boolean afterGap) {
  /// Numbers, dates and times in any locale. Years are left out, because they often name columns.
  private static final Pattern NUMBER =
      Pattern.compile("(?!(19|20)\\d\\d$)[-+]?\\d[-\\d.,:/'\\h]*+");

  private static final Pattern DATE = Pattern.compile("\\d+([-./:])\\d+\\1\\d+|\\d+[-/:]\\d+");

  int size() {
    return cells.size();
  }

  /// Empty beyond the end of the row.
  String cell(int column) {
    return column < size() ? cells.get(column) : "";
  }

  /// The number of cells that have a value.
  long filled() {
    return cells.stream().filter(cell -> !cell.isBlank()).count();
  }

  /// The number of cells up to the last value.
  int width() {
    int width = size();
    while (width > 0 && cell(width - 1).isEmpty()) {
      width--;
    }
    return width;
  }

  boolean isNumber(int column) {
    return isNumber(cell(column));
  }

  boolean hasNumber() {
    return cells.stream().anyMatch(CsvRow::isNumber);
  }

  /// Whether all cells are dates or times.
  boolean isDates() {
    return cells.stream().allMatch(DATE.asMatchPredicate());
  }

  /// Whether the cells are three or more integers that rise in equal steps.
  boolean isSeries() {
    if (size() < 3 || !cells.stream().allMatch(cell -> cell.matches("\\d{1,9}"))) {
      return false;
    }
    long[] values = cells.stream().mapToLong(Long::parseLong).toArray();
    long step = values[1] - values[0];
    return step > 0 && IntStream.range(2, size()).allMatch(i -> values[i] - values[i - 1] == step);
  }

  private static boolean isNumber(String cell) {
    return NUMBER.matcher(cell).matches();
  }
}

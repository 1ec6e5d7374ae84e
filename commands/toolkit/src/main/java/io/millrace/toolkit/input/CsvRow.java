package io.millrace.toolkit.input;

import java.util.List;
import java.util.regex.Pattern;

/// A row of a table that has at least one value.
///
/// @param line its first line, from 1
/// @param afterGap whether an empty row precedes it
record CsvRow(long line, List<String> cells, boolean afterGap) {
  /// Numbers, dates and times in any locale. Years are left out, because they often name columns.
  private static final Pattern NUMBER =
      Pattern.compile("(?!(19|20)\\d\\d$)[-+]?\\d[-\\d.,:/'\\h]*+");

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

  private static boolean isNumber(String cell) {
    return NUMBER.matcher(cell).matches();
  }
}

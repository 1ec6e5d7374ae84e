package io.millrace.console.records.export;

import java.util.regex.Pattern;

/// Cells of a table that no spreadsheet takes for formulas.
final class Cells {

  /// The wide forms are those of East Asian keyboards; spreadsheets know them, too.
  private static final String BEGINS_FORMULA = "=+-@\t\r\n\uff1d\uff0b\uff0d\uff20";

  private static final Pattern NUMBER = Pattern.compile("-?\\d+(\\.\\d+)?([eE][+-]?\\d+)?");

  private Cells() {}

  /// A cell as it stands in the file.
  static String of(String text) {
    if (text.isEmpty()) {
      return text;
    }
    boolean formula =
        BEGINS_FORMULA.indexOf(text.charAt(0)) >= 0
            && (text.length() > 400 || !NUMBER.matcher(text).matches());
    String cell = formula ? "'" + text : text;
    for (int i = 0; i < cell.length(); i++) {
      char each = cell.charAt(i);
      if (each == ',' || each == ';' || each == '"' || each < ' ') {
        return '"' + cell.replace("\"", "\"\"") + '"';
      }
    }
    return cell;
  }
}

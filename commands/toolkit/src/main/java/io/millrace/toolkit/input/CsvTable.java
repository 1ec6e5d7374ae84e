package io.millrace.toolkit.input;

import io.millrace.toolkit.TerminalText;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackReader;
import java.io.Reader;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A table with a header, as spreadsheets, pandas and R save it. Its first rows determine the
/// delimiter ([CsvDetection]), the header ([CsvLayout]) and the columns ([CsvColumns]).
///
/// Every line that has text becomes a row, is refused, or is reported in a note. So is every
/// assumption that a plain table does not need.
public final class CsvTable {
  private static final int SAMPLE_CHARS = 1 << 16;

  /// Excel's declaration of the delimiter.
  private static final Pattern DECLARATION =
      Pattern.compile("(?i)\"?sep=(.)\"?[,;\\t ]*(?=[\\r\\n])");

  /// Replaces bytes that are not UTF-8, so that their row can be named. Valid text never has this
  /// surrogate alone.
  private static final int INVALID = 0xDFFF;

  private final CsvRows rows;
  private final Consumer<String> notes;
  private @Nullable CsvColumns columns;
  private List<String> header = List.of();
  private long line;
  private boolean padded;

  private CsvTable(CsvRows rows, Consumer<String> notes) {
    this.rows = rows;
    this.notes = notes;
  }

  /// Reads the header of a table in UTF-8.
  ///
  /// @param delimiter null to detect it
  /// @param notes receives messages for the user
  /// @throws DoubtfulInput if the header is ambiguous or does not name the columns
  public static CsvTable of(
      InputStream source, @Nullable Character delimiter, Consumer<String> notes)
      throws IOException {
    CharsetDecoder decoder =
        StandardCharsets.UTF_8
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .replaceWith(Character.toString(INVALID));
    var decoded = new InputStreamReader(source, decoder);
    String sample = sample(decoded);
    Character known = delimiter;
    Matcher declaration = DECLARATION.matcher(sample);
    if (declaration.lookingAt()) {
      known = declaration.group(1).charAt(0);
      sample = sample.substring(declaration.end());
    }
    CsvLayout layout = known == null ? CsvDetection.detect(sample) : CsvLayout.of(sample, known);
    var in = new PushbackReader(decoded, sample.length() + 1);
    in.unread(sample.toCharArray());
    var table = new CsvTable(new CsvRows(in, layout.delimiter()), notes);
    table.readHeader(layout, known == null);
    return table;
  }

  /// Whole lines, as many as have arrived. A pipe may pause, so this waits only for two of them.
  private static String sample(Reader in) throws IOException {
    var sample = new StringBuilder();
    int lines = 0;
    int previous = '\n';
    for (int next = in.read(); next >= 0; next = in.read()) {
      sample.append((char) next);
      boolean endsLine = next == '\n' || next == '\r';
      lines += endsLine && previous != '\n' && previous != '\r' ? 1 : 0;
      previous = next;
      if (endsLine && lines >= 2 && (sample.length() >= SAMPLE_CHARS || !in.ready())) {
        break;
      }
    }
    return sample.toString();
  }

  private void readHeader(CsvLayout layout, boolean detected) throws IOException {
    for (CsvRow row : layout.rows().subList(0, layout.headerIndex())) {
      nextRow();
      note("skipped, because it precedes the header: " + TerminalText.visible(layout.text(row)));
    }
    CsvRow row = nextRow();
    if (row == null) {
      return;
    }
    if (layout.rows().isEmpty()) {
      throw DoubtfulInput.from(line, "the header has no end", "check its quotes");
    }
    header = row.cells();
    columns = new CsvColumns(layout);
    boolean unusual = CsvDetection.isUnusual(layout) || names().size() == 1;
    if (layout.headerIndex() > 0
        || !header.containsAll(names())
        || row.hasNumber()
        || detected && unusual) {
      note("the columns are " + TerminalText.visible('"' + String.join("\", \"", names()) + '"'));
    }
  }

  /// The names of the columns; none if the input is empty.
  public List<String> names() {
    return columns == null ? List.of() : columns.names();
  }

  /// The values of the next row, one for each name; null at the end.
  ///
  /// @throws DoubtfulInput if the row does not fit the header
  public @Nullable List<String> next() throws IOException {
    CsvRow row = nextRow();
    while (row != null && repeatsHeader(row)) {
      note("skipped, because it repeats the header");
      row = nextRow();
    }
    if (row == null || columns == null) {
      return null;
    }
    List<String> values = columns.values(row);
    if (!padded && columns.isShort(row)) {
      padded = true;
      note("the row ends early; here and below, omitted cells are written as empty");
    }
    return values;
  }

  /// As in concatenated files, each of which may have a byte order mark.
  private boolean repeatsHeader(CsvRow row) {
    int size = header.size();
    return size > 1
        && row.size() == size
        && row.cells().subList(1, size).equals(header.subList(1, size))
        && row.cell(0).replaceAll("[\uFEFF\"]", "").equals(header.getFirst())
        && !row.hasNumber();
  }

  /// The first line of the last row, from 1.
  public long line() {
    return line;
  }

  private @Nullable CsvRow nextRow() throws IOException {
    CsvRow row = rows.next();
    if (row != null) {
      line = row.line();
      row.cells().forEach(this::requireText);
    }
    return row;
  }

  private void requireText(String cell) {
    if (cell.indexOf(INVALID) >= 0 && cell.codePoints().anyMatch(each -> each == INVALID)) {
      throw DoubtfulInput.at(
          line,
          "not UTF-8: \"" + cell.replace((char) INVALID, '\uFFFD') + "\"",
          "name the encoding, such as --encoding windows-1252");
    }
  }

  private void note(String text) {
    notes.accept("line " + line + ": " + text);
  }
}

package io.millrace.toolkit.input;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A table as spreadsheets save it: cells between commas, semicolons, tabs or bars, names in the
/// first row. Empty rows, an empty column at the end, and a title above the names are passed over.
/// What is left has as many cells in each row as there are names.
public final class CsvTable {
  private static final int SAMPLE_BYTES = 1 << 14;
  private static final int SAMPLE_ROWS = 50;
  private static final String NAMES = "the first row must name each column";
  private static final String DELIMITERS = ",;\t|";

  /// Stands for bytes that are no UTF-8, so that their row can be named. No text has this alone.
  private static final char NO_TEXT = '\uDFFF';

  private final CsvParser parser;
  private final List<String> names;
  private long line;
  private boolean afterGap;

  private CsvTable(CsvParser parser, int width) throws IOException {
    this.parser = parser;
    this.names = header(width);
  }

  /// Reads the names of a table in UTF-8.
  ///
  /// @param delimiter what separates cells; null to go by the first rows
  /// @throws DoubtfulInput if it has no names
  public static CsvTable of(InputStream source, @Nullable Character delimiter) throws IOException {
    var in = new BufferedInputStream(source, SAMPLE_BYTES);
    in.mark(SAMPLE_BYTES);
    byte[] sample = sample(in);
    in.reset();
    char chosen;
    int skipped = 0;
    if (sample.length > 5
        && new String(sample, 0, 4, StandardCharsets.US_ASCII).equalsIgnoreCase("sep=")) {
      chosen = (char) sample[4];
      skipped = 5;
      in.skipNBytes(skipped);
    } else {
      chosen = delimiter == null ? delimiter(sample) : delimiter;
    }
    byte[] rest = Arrays.copyOfRange(sample, skipped, sample.length);
    return new CsvTable(parser(in, chosen), width(rest, chosen));
  }

  /// The names of the columns.
  public List<String> names() {
    return names;
  }

  /// The cells of the next row, one for each name; null at the end.
  ///
  /// @throws DoubtfulInput if the row has more or fewer
  public @Nullable List<String> next() throws IOException {
    List<String> row = row();
    if (row == null) {
      return null;
    }
    int cells = row.size();
    while (cells > names.size() && row.get(cells - 1).isEmpty()) {
      cells--;
    }
    if (cells != names.size()) {
      throw DoubtfulInput.at(
          line,
          "the row has " + cells + " cells, the header " + names.size(),
          "a cell that holds the separator needs quotes");
    }
    return row.subList(0, cells);
  }

  /// Where the last row ended, from 1.
  public long line() {
    return line;
  }

  private List<String> header(int width) throws IOException {
    List<String> row = row();
    while (row != null && width > 1 && filled(row) == 1 && !row.getFirst().isBlank()) {
      long above = line;
      boolean alone = row.size() == 1;
      row = row();
      // A title stands alone in its row, or has an empty row below it.
      if (!alone && !afterGap) {
        throw DoubtfulInput.from(above, "a column without a name", NAMES);
      }
    }
    if (row == null) {
      return List.of();
    }
    int cells = row.size();
    while (cells > 0 && row.get(cells - 1).isEmpty()) {
      cells--;
    }
    List<String> header = List.copyOf(row.subList(0, cells));
    Set<String> seen = new HashSet<>();
    for (String name : header) {
      if (name.isEmpty() || !seen.add(name)) {
        String what = name.isEmpty() ? "a column without a name" : "two columns named " + name;
        throw DoubtfulInput.from(line, what, NAMES);
      }
    }
    if (cells < width) {
      throw DoubtfulInput.from(
          line,
          "the first row has " + cells + " cells, most others " + width,
          "remove the lines above the header row");
    }
    return header;
  }

  /// The next row that is not empty.
  private @Nullable List<String> row() throws IOException {
    try {
      afterGap = false;
      while (parser.nextToken() == JsonToken.START_ARRAY) {
        List<String> row = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          row.add(parser.getText());
        }
        line = Math.max(line + 1, parser.currentLocation().getLineNr() - 1);
        requireText(row);
        if (filled(row) > 0) {
          return row;
        }
        afterGap = true;
      }
      return null;
    } catch (JsonProcessingException e) {
      throw DoubtfulInput.from(
          line + 1, "invalid CSV row: " + e.getOriginalMessage(), "check its quotes");
    }
  }

  private void requireText(List<String> row) {
    for (String cell : row) {
      if (cell.indexOf(NO_TEXT) >= 0) {
        throw DoubtfulInput.at(
            line,
            "not UTF-8: \"" + cell.replace(NO_TEXT, '\uFFFD') + "\"",
            "name the encoding, such as --encoding windows-1252");
      }
    }
  }

  private static int filled(List<String> row) {
    return (int) row.stream().filter(cell -> !cell.isBlank()).count();
  }

  private static CsvParser parser(InputStream in, char delimiter) throws IOException {
    var factory = new CsvFactory();
    factory.enable(CsvParser.Feature.TRIM_SPACES);
    CharsetDecoder decoder =
        StandardCharsets.UTF_8
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .replaceWith(Character.toString(NO_TEXT));
    CsvParser parser = factory.createParser(new InputStreamReader(in, decoder));
    parser.setSchema(CsvSchema.emptySchema().withColumnSeparator(delimiter));
    return parser;
  }

  /// What has come, up to the sample's size; waits for the first bytes only.
  private static byte[] sample(InputStream in) throws IOException {
    byte[] sample = new byte[SAMPLE_BYTES];
    int count = 0;
    do {
      int more = in.read(sample, count, sample.length - count);
      if (more <= 0) {
        break;
      }
      count += more;
    } while (count < sample.length && in.available() > 0);
    return Arrays.copyOf(sample, count);
  }

  /// The delimiter that gives the most rows the same number of cells, and the most cells.
  private static char delimiter(byte[] sample) {
    char best = ',';
    int bestRows = 0;
    int bestWidth = 1;
    for (char each : DELIMITERS.toCharArray()) {
      int[] widths = widths(sample, each);
      int width = mostCommon(widths);
      int rows = (int) Arrays.stream(widths).filter(one -> one == width).count();
      if (width > 1 && (rows > bestRows || rows == bestRows && width > bestWidth)) {
        best = each;
        bestRows = rows;
        bestWidth = width;
      }
    }
    return best;
  }

  private static int width(byte[] sample, char delimiter) {
    return mostCommon(widths(sample, delimiter));
  }

  /// How many cells the first rows have, without empty ones at the end.
  private static int[] widths(byte[] sample, char delimiter) {
    List<Integer> widths = new ArrayList<>();
    try (CsvParser parser = parser(new ByteArrayInputStream(sample), delimiter)) {
      while (widths.size() < SAMPLE_ROWS && parser.nextToken() == JsonToken.START_ARRAY) {
        int cells = 0;
        int width = 0;
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          cells++;
          width = parser.getText().isEmpty() ? width : cells;
        }
        if (width > 0) {
          widths.add(width);
        }
      }
    } catch (IOException _) {
      // The sample ends in the middle of a row: the rows before it say enough.
    }
    return widths.stream().mapToInt(Integer::intValue).toArray();
  }

  private static int mostCommon(int[] widths) {
    int best = 0;
    long bestCount = 0;
    for (int width : widths) {
      long count = Arrays.stream(widths).filter(one -> one == width).count();
      if (count > bestCount || count == bestCount && width > best) {
        best = width;
        bestCount = count;
      }
    }
    return best;
  }
}

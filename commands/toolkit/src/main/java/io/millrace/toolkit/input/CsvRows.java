package io.millrace.toolkit.input;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.csv.CsvFactory;
import com.fasterxml.jackson.dataformat.csv.CsvParser;
import com.fasterxml.jackson.dataformat.csv.CsvSchema;
import java.io.IOException;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits text into rows and cells, with the quotes of RFC 4180.
final class CsvRows {
  private static final CsvFactory FACTORY = new CsvFactory().enable(CsvParser.Feature.TRIM_SPACES);

  private final CsvParser parser;
  private long nextLine = 1;

  CsvRows(Reader in, char delimiter) throws IOException {
    parser = FACTORY.createParser(in);
    parser.setSchema(CsvSchema.emptySchema().withColumnSeparator(delimiter));
  }

  /// The next row that has a value; null at the end.
  ///
  /// @throws DoubtfulInput if its quotes are malformed
  @Nullable CsvRow next() throws IOException {
    try {
      for (boolean afterGap = false; parser.nextToken() == JsonToken.START_ARRAY; afterGap = true) {
        List<String> cells = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
          cells.add(parser.getText());
        }
        var row = new CsvRow(nextLine, cells, afterGap);
        nextLine = Math.max(nextLine + 1, parser.currentLocation().getLineNr());
        if (row.filled() > 0) {
          return row;
        }
      }
      return null;
    } catch (JsonProcessingException e) {
      throw DoubtfulInput.from(
          nextLine,
          "invalid CSV row: " + e.getOriginalMessage(),
          "check its quotes, or name the separator with --delimiter");
    }
  }
}

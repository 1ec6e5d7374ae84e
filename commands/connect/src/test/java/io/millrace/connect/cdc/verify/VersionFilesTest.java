package io.millrace.connect.cdc.verify;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionFilesTest {
  /// A digit is a value, `-` a delete, and `=` an omitted value that did not change.
  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # before the scan, in the table, during the scan, with a key, result
          23, 3,  '', true,  ''
          23, 2,  '', true,  different
          2,  3,  34, true,  ''
          2,  2,  -,  true,  ''
          2,  '', -3, true,  ''
          2,  5,  34, true,  different
          2=, 2,  '', true,  ''
          =,  2,  '', true,  different
          2-, 2,  '', true,  missing
          2,  '', '', true,  extra
          2,  '', 3,  true,  different
          22, 2,  '', false, extra
          22, 2,  -,  false, ''
          2,  22, '', false, missing
          2,  22, 2,  false, ''
          """)
  void decidesEachKeyAlsoWhenFilesMustBeSplit(
      String before, String table, String during, boolean keyed, String expected)
      throws IOException {
    int keys = 200;
    List<String> results = new ArrayList<>();
    try (var files = new VersionFiles(1_000)) {
      for (Version.Origin origin : Version.Origin.values()) {
        for (char value : List.of(before, table, during).get(origin.ordinal()).toCharArray()) {
          long[] columns =
              value == '-' ? null : new long[] {value == '=' ? Version.UNCHANGED : value};
          for (int key = 0; key < keys; key++) {
            files.add(new Version(origin, "k" + key, "", 0, 0, 0, columns));
          }
        }
      }
      files.group(
          _ -> true,
          () -> keyed ? new RowHistory.Keyed(List.of("c")) : new RowHistory.Keyless(),
          history ->
              results.add(history.difference().map(each -> each.kind().toString()).orElse("")));
    }
    assertThat(results).hasSize(keys).containsOnly(expected);
  }
}

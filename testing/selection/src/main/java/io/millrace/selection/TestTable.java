package io.millrace.selection;

import static java.util.stream.Collectors.groupingBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/// Assigns each test to the parts of CI that run it. The head of `.ci/tests.tsv` has the format.
///
/// A test without a row runs in `mvn verify`, so that no test is left out by mistake.
public final class TestTable {
  private static final String SLICE = "[1-9]\\d*";
  private static final String PARTS = "verify|check|manual|" + SLICE;
  private static final String ROW = "(" + PARTS + ")\t\\d+(\\.\\d)?\t[\\w.]+(#\\w+)?";

  /// @param test a class without the prefix `io.millrace.`, or such a class, `#` and a method
  public record Row(String part, double seconds, String test) {}

  private final Map<String, List<Row>> rowsByTest;

  public TestTable(List<String> lines) {
    rowsByTest =
        lines.stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(TestTable::parse)
            .collect(groupingBy(Row::test));
  }

  public static TestTable read(Path file) {
    try {
      return new TestTable(Files.readAllLines(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Row parse(String line) {
    if (!line.matches(ROW)) {
      throw new IllegalArgumentException(
          "expected a part (%s), seconds and a test, separated by tabs: %s".formatted(PARTS, line));
    }
    String[] columns = line.split("\t");
    return new Row(columns[0], Double.parseDouble(columns[1]), columns[2]);
  }

  public List<Row> rows() {
    return rowsByTest.values().stream().flatMap(List::stream).toList();
  }

  /// The numbers of the slices that have rows, in ascending order.
  public List<String> slices() {
    return rows().stream()
        .map(Row::part)
        .filter(part -> part.matches(SLICE))
        .distinct()
        .sorted(Comparator.comparingInt(Integer::parseInt))
        .toList();
  }

  /// The method's own rows if it has any, or else those of its top-level class.
  public List<Row> rowsOf(String className, String methodName) {
    String type = className.replaceFirst("^io\\.millrace\\.", "").replaceFirst("\\$.*", "");
    return rowsByTest.getOrDefault(
        type + "#" + methodName,
        rowsByTest.getOrDefault(type, List.of(new Row("verify", 0, type))));
  }
}

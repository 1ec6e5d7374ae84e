package io.millrace.toolkit.input;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// Finds the delimiter of a table. Values often contain another one, above all the comma, so the
/// most regular rows prove nothing. The header decides:
///
/// 1. Commas that are decimal marks in another layout are no delimiter.
/// 2. A delimiter that leaves the header of a later table whole has split only a title.
/// 3. Of the others, the one with the earliest header wins, and then the one with fewer misfits.
/// 4. Tabs win a tie, and rare delimiters lose it. Any other tie is refused.
final class CsvDetection {
  private static final String COMMON = "\t,;|";

  /// Also parts of ordinary text, so every row must fit. The last are Chinese and Arabic forms.
  private static final String RARE = " :^~#!\u0001\u001f¦§，；、،؛";

  private static final String PARTS_OF_NAMES = "[-\\p{L}\\p{M}\\p{N}_.()\"\\r\\n]";
  private static final Pattern DECIMAL_COMMA = Pattern.compile("[^,]*\\d,\\d[^,]*");

  /// As in `price, EUR` or `bottle 0,5 l`.
  private static final Pattern COMMA_IN_NAME = Pattern.compile(", | \\d+,\\d");

  private static final Comparator<CsvLayout> BEST_FIRST =
      Comparator.<CsvLayout>comparingLong(layout -> layout.header().line())
          .thenComparing(layout -> !isCommon(layout.delimiter()))
          .thenComparingLong(CsvLayout::misfits)
          .thenComparing(layout -> layout.delimiter() != '\t');

  private CsvDetection() {}

  /// Whether the user should see the columns. Two of them, split between digits in each row, may be
  /// one with decimal commas below `price, EUR`.
  static boolean isUnusual(CsvLayout layout) {
    return !isCommon(layout.delimiter())
        || layout.delimiter() == ','
            && layout.text(layout.header()).contains(", ")
            && layout.body().stream().map(layout::text).allMatch(DECIMAL_COMMA.asMatchPredicate());
  }

  private static boolean isCommon(char delimiter) {
    return COMMON.indexOf(delimiter) >= 0;
  }

  /// @throws DoubtfulInput if the sample has two plausible layouts
  static CsvLayout detect(String sample) throws IOException {
    List<CsvLayout> tables = new ArrayList<>();
    for (char delimiter : (COMMON + RARE).toCharArray()) {
      if (sample.indexOf(delimiter) >= 0) {
        tables.add(CsvLayout.of(sample, delimiter));
      }
    }
    tables.removeIf(layout -> !isPlausible(layout));
    CsvLayout semicolons = CsvLayout.of(sample, ';');
    boolean decimal =
        hasDecimalCommas(semicolons) || tables.stream().anyMatch(CsvDetection::hasDecimalCommas);
    tables.removeIf(layout -> decimal && layout.delimiter() == ',');
    List<CsvLayout> ranked =
        tables.stream().filter(it -> !splitsOnlyATitle(it, tables)).sorted(BEST_FIRST).toList();
    if (ranked.isEmpty()) {
      requireOneColumn(sample, semicolons);
      return decimal ? semicolons : CsvLayout.of(sample, ',');
    }
    CsvLayout best = ranked.getFirst();
    if (ranked.size() > 1 && BEST_FIRST.compare(best, ranked.get(1)) == 0) {
      throw DoubtfulInput.from(
          best.header().line(),
          "both '%s' and '%s' could separate the cells"
              .formatted(best.delimiter(), ranked.get(1).delimiter()),
          "name the separator with --delimiter");
    }
    if (mayBeOneColumn(best)) {
      throw DoubtfulInput.from(
          best.rows().getFirst().line(),
          "this line could be a title, or the name of the only column",
          "for a title, add --delimiter '%s'; for one column, name a --delimiter that is not in it"
              .formatted(best.delimiter()));
    }
    return best;
  }

  /// Refuses a single column if a symbol in its name also splits every row.
  private static void requireOneColumn(String sample, CsvLayout column) throws IOException {
    String name = column.rows().isEmpty() ? "" : column.header().cell(0);
    for (int symbol : name.replaceAll(PARTS_OF_NAMES, "").chars().distinct().toArray()) {
      CsvLayout layout = CsvLayout.of(sample, (char) symbol);
      if (!layout.isTable() || layout.body().isEmpty() || layout.cutsAName()) {
        continue;
      }
      CsvRow first = layout.body().getFirst();
      if (first.size() == layout.columns()
          && layout.body().stream().allMatch(row -> row.size() >= first.size())
          && (symbol != ' ' || first.hasNumber())) {
        throw DoubtfulInput.from(
            layout.header().line(),
            "this could be one column, or several with '%c' between them".formatted(symbol),
            "name the separator with --delimiter; for one column, name one that is not in it");
      }
    }
  }

  private static boolean isPlausible(CsvLayout layout) {
    if (!layout.isTable() || isCommon(layout.delimiter())) {
      return layout.isTable();
    }
    List<CsvRow> body = layout.body();
    boolean quoted = layout.isQuoted(layout.header());
    if (body.isEmpty()
        || layout.misfits() > 0
        || layout.cutsAName()
        || layout.headerIndex() > 0 && !hasGap(layout)) {
      return false;
    }
    return layout.delimiter() != ' '
        || quoted
        || layout.columns() > 2 && body.stream().allMatch(CsvDetection::isMostlyNumbers);
  }

  /// One number among words is ordinary text, such as an address.
  private static boolean isMostlyNumbers(CsvRow row) {
    return 2 * IntStream.range(0, row.size()).filter(row::isNumber).count() >= row.size();
  }

  private static boolean hasGap(CsvLayout layout) {
    return layout.header().afterGap();
  }

  /// In a single column, the header must have no comma: `x,y` above `1,2` is a table.
  private static boolean hasDecimalCommas(CsvLayout layout) {
    if (layout.rows().isEmpty() || layout.delimiter() == ',' || !isCommon(layout.delimiter())) {
      return false;
    }
    List<String> values = withComma(layout.body());
    return !values.isEmpty()
        && values.stream().allMatch(DECIMAL_COMMA.asMatchPredicate())
        && withComma(List.of(layout.header())).stream()
            .allMatch(name -> layout.isTable() && COMMA_IN_NAME.matcher(name).find());
  }

  private static List<String> withComma(List<CsvRow> rows) {
    return rows.stream()
        .flatMap(row -> row.cells().stream())
        .filter(it -> it.contains(","))
        .toList();
  }

  private static boolean splitsOnlyATitle(CsvLayout layout, List<CsvLayout> tables) {
    return tables.stream()
        .filter(other -> other.header().line() > layout.header().line() && !other.body().isEmpty())
        .anyMatch(other -> !layout.splits(other.header().line()));
  }

  /// `name` above `Smith, John` looks like a title above a header.
  private static boolean mayBeOneColumn(CsvLayout layout) {
    CsvRow first = layout.rows().getFirst();
    if (layout.headerIndex() == 0
        || hasGap(layout)
        || first.size() > 1
        || first.cell(0).startsWith("#")) {
      return false;
    }
    boolean prose = layout.text(layout.header()).contains(layout.delimiter() + " ");
    return layout.body().isEmpty()
        || layout.header().hasNumber()
        || prose && layout.body().stream().noneMatch(CsvRow::hasNumber);
  }
}

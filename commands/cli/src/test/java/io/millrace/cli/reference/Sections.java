package io.millrace.cli.reference;

import static java.util.stream.Collectors.joining;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Markdown tables under headings. A row goes to the first section that matches its name.
final class Sections {
  /// @param names a regular expression for the start of a name
  /// @param guide the page in `docs/` that explains the subject
  record Section(String title, String names, String guide) {}

  private final Map<Section, SortedMap<String, String>> rows = new LinkedHashMap<>();
  private final String header;

  Sections(List<Section> sections, String... columns) {
    sections.forEach(section -> rows.put(section, new TreeMap<>()));
    header = row(Stream.of(columns)) + "|---".repeat(columns.length) + "|\n";
  }

  void add(String name, String... cells) {
    rows.entrySet().stream()
        .filter(section -> name.matches("(" + section.getKey().names() + ").*"))
        .findFirst()
        .orElseThrow(() -> new AssertionError("Add " + name + " to a section of its reference"))
        .getValue()
        .put(name, row(Stream.concat(Stream.of(code(name)), Stream.of(cells))));
  }

  String markdown() {
    StringBuilder text = new StringBuilder();
    rows.forEach((section, table) -> {
      text.append(
          "\n## %s\n\nSee [the guide](../%s).\n\n".formatted(section.title(), section.guide()));
      text.append(header).append(String.join("", table.values()));
    });
    return text.toString();
  }

  static String code(String text) {
    return "`" + text + "`";
  }

  private static String row(Stream<String> cells) {
    return cells.map(cell -> cell.replace("|", "\\|")).collect(joining(" | ", "| ", " |\n"));
  }
}

package io.millrace.acceptance.monitoring;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// The panels of one maker's boards, from a resource: lines `TITLE | QUERY`, in which names that
/// begin with `@` stand for labels.
///
/// @param name of the resource
record Board(String name, List<Panel> panels) {

  record Panel(String title, String query) {}

  static Board read(String name) throws IOException {
    // The longest first: `@pod` is none of `@`.
    Map<String, String> labels =
        new TreeMap<>(Comparator.comparing(String::length).reversed().thenComparing(key -> key));
    List<Panel> panels = new ArrayList<>();
    for (String line : lines(name + ".txt")) {
      if (line.startsWith("@")) {
        int space = line.indexOf(' ');
        labels.put(line.substring(0, space), line.substring(space + 1));
      } else if (!line.isBlank() && !line.startsWith("#")) {
        int bar = line.indexOf(" | ");
        String query = line.substring(bar + 3);
        for (Map.Entry<String, String> label : labels.entrySet()) {
          query = query.replace(label.getKey(), label.getValue());
        }
        panels.add(new Panel(line.substring(0, bar), query));
      }
    }
    return new Board(name, panels);
  }

  /// Of a file beside the boards.
  static List<String> lines(String file) throws IOException {
    try (InputStream in =
        Objects.requireNonNull(Board.class.getResourceAsStream("/boards/" + file), file)) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }
}

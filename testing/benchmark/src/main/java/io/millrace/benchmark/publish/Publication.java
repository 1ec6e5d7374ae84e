package io.millrace.benchmark.publish;

import static io.millrace.metadata.json.PlainJson.JSON;

import com.fasterxml.jackson.core.JacksonException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The files of a publication: its data, the page, the plot, and the table of the nearest README
/// that has the markers for one.
public final class Publication {
  static final String NAME = "benchmark-results";
  static final String BEGIN = "<!-- millrace bench --publish writes this table. -->\n";
  static final String END = "<!-- End of the table. -->\n";

  private final Path directory;
  private Results results;

  private Publication(Path directory, Results results) {
    this.directory = directory.toAbsolutePath().normalize();
    this.results = results;
  }

  /// Continues the directory's publication if that has these conditions. Otherwise the first row
  /// replaces it.
  public static Publication open(Path directory, Map<String, String> conditions)
      throws IOException {
    if (Files.exists(directory.resolve(NAME + ".json"))) {
      try {
        Publication stored = read(directory);
        if (conditions.equals(stored.results.conditions())) {
          return stored;
        }
      } catch (JacksonException e) {
        System.err.println("bench: replacing results in another format: " + e.getOriginalMessage());
      }
    }
    return new Publication(directory, new Results(conditions, List.of()));
  }

  static Publication read(Path directory) throws IOException {
    return new Publication(
        directory, JSON.readValue(directory.resolve(NAME + ".json").toFile(), Results.class));
  }

  /// Writes all files.
  void add(RowResult row) throws IOException {
    Map<String, RowResult> rows = new LinkedHashMap<>();
    results.rows().forEach(it -> rows.put(it.name(), it));
    rows.merge(row.name(), row, (before, now) -> now.replacing(before));
    results = new Results(results.conditions(), List.copyOf(rows.values()));
    Files.writeString(directory.resolve(NAME + ".json"), JSON.writeValueAsString(results) + "\n");
    for (var file : generatedFiles().entrySet()) {
      Files.writeString(file.getKey(), file.getValue());
    }
  }

  /// The text that each file must have, given the data.
  Map<Path, String> generatedFiles() throws IOException {
    Map<Path, String> files = new LinkedHashMap<>();
    files.put(directory.resolve(NAME + ".md"), page());
    files.put(directory.resolve(NAME + ".svg"), new ResultsPage(results).plot());
    for (Path folder = directory; folder != null; folder = folder.getParent()) {
      Path readme = folder.resolve("README.md");
      String text = Files.isRegularFile(readme) ? Files.readString(readme) : "";
      int begin = text.indexOf(BEGIN);
      int end = text.indexOf(END);
      if (begin >= 0 && end > begin) {
        String table = new ResultsPage(results).headlines();
        files.put(readme, text.substring(0, begin) + BEGIN + table + text.substring(end));
        break;
      }
    }
    return files;
  }

  public String page() {
    return new ResultsPage(results).markdown();
  }

  public List<PublishedRow> incomplete(List<PublishedRow> rows) {
    return rows.stream().filter(row -> !results.of(row).completes(row)).toList();
  }

  public boolean hasFailure(List<PublishedRow> rows) {
    return rows.stream()
        .flatMap(row -> results.of(row).attempts().stream())
        .anyMatch(it -> it.status() == Attempt.Status.FAILED);
  }
}

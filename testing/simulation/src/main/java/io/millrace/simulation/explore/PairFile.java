package io.millrace.simulation.explore;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;

/// Keeps pair coverage between explorations. After a header, each line has the effects of one run.
record PairFile(Path path) {
  private static final String HEADER = "# millrace sim: effects by run";

  /// Creates the file if it is absent.
  List<List<String>> open() throws IOException {
    Files.writeString(path, "", CREATE, APPEND);
    if (Files.size(path) == 0) {
      Files.write(path, List.of(HEADER));
    }
    try (var reader = Files.newBufferedReader(path)) {
      if (!HEADER.equals(reader.readLine())) {
        throw new IOException("it has other content");
      }
      return reader.lines().map(line -> List.of(line.split(" "))).toList();
    }
  }

  synchronized void append(List<String> effects) {
    try {
      Files.write(path, List.of(String.join(" ", new TreeSet<>(effects))), APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

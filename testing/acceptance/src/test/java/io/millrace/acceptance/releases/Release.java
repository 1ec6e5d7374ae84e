package io.millrace.acceptance.releases;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/// A commit whose data directories and answers are kept.
///
/// @param files where they lie
public record Release(Path files) {
  private static final Path HOME = Suite.basedir().resolve("src/test/resources/releases");

  /// The commit by its short hash.
  static Release of(String commit) {
    return new Release(HOME.resolve(commit));
  }

  /// All of them; a source of parameters.
  static List<Release> all() {
    try (Stream<Path> folders = Files.list(HOME)) {
      return folders.filter(Files::isDirectory).sorted().map(Release::new).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static Release latest() {
    return of("01ac8a4d0");
  }

  /// The releases whose recording has this file.
  static Stream<Release> having(String file) {
    return all().stream().filter(release -> Files.exists(release.file(file)));
  }

  /// The contents that a saved cluster served.
  SortedMap<String, List<String>> contents(String name) throws IOException {
    return new ObjectMapper().readValue(file(name + ".json").toFile(), new TypeReference<>() {});
  }

  void writeJson(String name, Object value) throws IOException {
    new ObjectMapper().writerWithDefaultPrettyPrinter().writeValue(file(name).toFile(), value);
  }

  Path file(String name) {
    return files.resolve(name);
  }

  @Override
  public String toString() {
    return files.getFileName().toString();
  }
}

package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// `docs/internals/kafka-libraries.md` lists exactly the production classes that rely on Kafka's
/// internals.
class KafkaInternalsTest {

  private static final Path ROOT = Path.of("../..");

  /// Source text by qualified class name.
  private static final Map<String, String> SOURCES = new TreeMap<>();

  @BeforeAll
  static void readSources() throws IOException {
    try (Stream<Path> modules = Files.walk(ROOT, 2)) {
      for (Path root :
          modules
              .filter(module -> !module.startsWith(ROOT.resolve("examples")))
              .map(module -> module.resolve("src/main/java"))
              .filter(Files::isDirectory)
              .toList()) {
        try (Stream<Path> files = Files.walk(root)) {
          for (Path file : files.filter(Files::isRegularFile).toList()) {
            String name = root.relativize(file).toString().replace(File.separatorChar, '.');
            SOURCES.put(name.replaceFirst("\\.java$", ""), Files.readString(file));
          }
        }
      }
    }
  }

  @Test
  void classesInForeignPackagesAreListed() throws IOException {
    assertThat(SOURCES.keySet().stream().filter(name -> !name.startsWith("io.millrace.")))
        .containsExactlyInAnyOrderElementsOf(listed("Classes in other projects' packages"));
  }

  @Test
  void reflectionIsListedWithEachFieldName() throws IOException {
    List<String> classes =
        using("setAccessible(", "privateLookupIn(", "getDeclaredField", "getDeclaredMethod");

    assertThat(classes).containsExactlyInAnyOrderElementsOf(listed("Reflection"));
    assertThat(section("Reflection"))
        .contains(
            classes.stream()
                .flatMap(
                    name -> matches("getDeclaredField\\(\"(\\w+)\"", SOURCES.get(name)).stream())
                .toList());
  }

  @Test
  void shadedImportsAreListed() throws IOException {
    assertThat(using("org.apache.kafka.shaded."))
        .containsExactlyInAnyOrderElementsOf(listed("Shaded imports"));
  }

  private static List<String> using(String... snippets) {
    return SOURCES.entrySet().stream()
        .filter(source -> Stream.of(snippets).anyMatch(source.getValue()::contains))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// The section's list, or the first column of its table.
  private static List<String> listed(String heading) throws IOException {
    return matches("(?m)^[|-] `([\\w.]+)`", section(heading));
  }

  private static String section(String heading) throws IOException {
    String page = Files.readString(ROOT.resolve("docs/internals/kafka-libraries.md"));
    return matches("(?s)\n## " + heading + "\n(.*?)\n## ", page).getFirst();
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}

package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// `core/KAFKA.md` and `docs/internals/kafka-libraries.md` list exactly the production classes that
/// rely on Kafka's internals.
class KafkaInternalsTest {

  private static final Path ROOT = Path.of("../..");

  /// Source text by qualified class name.
  private static final Map<String, String> SOURCES = new TreeMap<>();

  /// Test source text by simple class name. Classes of the same name are concatenated.
  private static final Map<String, String> TESTS = new TreeMap<>();

  /// The packages below `org.apache.kafka` that each product module imports.
  private static final Map<String, Set<String>> IMPORTS = new TreeMap<>();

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
            String text = Files.readString(file);
            SOURCES.put(name.replaceFirst("\\.java$", ""), text);
            Path module = ROOT.relativize(root).subpath(0, 2);
            if (!module.startsWith("testing")) {
              for (String it : matches("(?m)^import (?:static )?org.apache.kafka.(\\w+)", text)) {
                IMPORTS.computeIfAbsent(module.toString(), _ -> new TreeSet<>()).add(it);
              }
            }
          }
        }
      }
    }
  }

  @BeforeAll
  static void readTests() throws IOException {
    try (Stream<Path> modules = Files.walk(ROOT, 2)) {
      for (Path root :
          modules.map(it -> it.resolve("src/test/java")).filter(Files::isDirectory).toList()) {
        try (Stream<Path> files = Files.walk(root)) {
          for (Path file : files.filter(it -> it.toString().endsWith("Test.java")).toList()) {
            String name = file.getFileName().toString().replace(".java", "");
            TESTS.merge(name, Files.readString(file), String::concat);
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
  void reflectionIsListed() throws IOException {
    List<String> classes =
        using(
            "setAccessible(",
            "privateLookupIn(",
            "getDeclaredField",
            "getDeclaredMethod",
            "publicLookup(",
            "getConstructor(Readable.",
            ".loadClass(MAIN_CLASS");

    assertThat(classes).containsExactlyInAnyOrderElementsOf(listed("Reflection"));
  }

  @Test
  void everyReflectiveAccessNamesATest() throws IOException {
    assertThat(rows("Reflection"))
        .allSatisfy(row ->
            assertThat(quoted(row.get(2)))
                .isNotEmpty()
                .allSatisfy(test -> {
                  String[] name = test.split("\\.");
                  assertThat(TESTS.get(name[0])).as(test).contains(" " + name[1] + "(");
                }));
  }

  @Test
  void everyDefectNamesItsWorkaroundsAndTests() throws IOException {
    List<List<String>> defects = rows("Defects in [\\d.]+");
    for (List<String> row : defects) {
      assertThat(matches("`([a-z.]+\\.[A-Z]\\w+)`", row.get(2)))
          .as(row.get(1))
          .isNotEmpty()
          .allMatch(
              name -> SOURCES.containsKey(name) || SOURCES.containsKey("io.millrace." + name));
      assertThat(quoted(row.get(3))).as(row.get(1)).isNotEmpty();
    }

    assertThat(defects.stream().flatMap(row -> quoted(row.get(3)).stream()))
        .containsExactlyInAnyOrderElementsOf(
            TESTS.entrySet().stream()
                .flatMap(test ->
                    matches("@Test\\s+@KafkaDefect\\s+void (\\w+)", test.getValue()).stream()
                        .map(method -> test.getKey() + "." + method))
                .toList());
  }

  @Test
  void everyPrivateFieldThatIsNamedExists() throws Exception {
    Map<String, Set<String>> fields = table("Private fields");
    for (var row : fields.entrySet()) {
      Class<?> owner =
          Class.forName("org.apache.kafka." + row.getKey(), false, getClass().getClassLoader());
      assertThat(owner.getDeclaredFields()).extracting(Field::getName).containsAll(row.getValue());
    }

    String lookup =
        "(?:getDeclaredField\\(|\\b(?:field|part)\\([^\";]*|(?<=\"\\)), )\"(\\w+)\"[,)]";
    assertThat(fields.values().stream().flatMap(Set::stream))
        .hasSameElementsAs(
            SOURCES.entrySet().stream()
                .filter(source -> source.getKey().startsWith("org.apache.kafka."))
                .flatMap(source -> matches(lookup, source.getValue()).stream())
                .toList());
  }

  @Test
  void modulesImportOnlyTheirListedPackages() throws IOException {
    Map<String, Set<String>> allowed = table("Packages by module");

    assertThat(IMPORTS)
        .isNotEmpty()
        .allSatisfy((module, packages) ->
            assertThat(allowed.getOrDefault(module, Set.of())).as(module).containsAll(packages));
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

  /// The second column's words by the first column.
  private static Map<String, Set<String>> table(String heading) throws IOException {
    return Pattern.compile("(?m)^\\| `(.+)` \\| (.+) \\|$")
        .matcher(section(heading))
        .results()
        .collect(Collectors.toMap(row -> row.group(1), row -> Set.of(row.group(2).split(", "))));
  }

  /// The cells of the section's table, without its header.
  private static List<List<String>> rows(String heading) throws IOException {
    return matches("(?m)^\\| (.+) \\|$", section(heading)).stream()
        .skip(1)
        .map(row -> List.of(row.split(" \\| ")))
        .toList();
  }

  private static List<String> quoted(String cell) {
    return matches("`(.+?)`", cell);
  }

  private static String section(String heading) throws IOException {
    String page =
        Files.readString(ROOT.resolve("core/KAFKA.md"))
            + Files.readString(ROOT.resolve("docs/internals/kafka-libraries.md"));
    return matches("(?s)\n## " + heading + "\n(.*?)(?:\n## |\\z)", page).getFirst();
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(match -> match.group(1)).toList();
  }
}

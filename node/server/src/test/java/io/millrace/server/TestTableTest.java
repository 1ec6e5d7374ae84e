package io.millrace.server;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.summarizingDouble;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.millrace.selection.TestTable;
import io.millrace.selection.TestTable.Row;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every test runs in the check or in a slice, and the recorded durations fit the limits of CI.
class TestTableTest {
  private static final Path ROOT = Path.of("../..");
  private static final TestTable TABLE = TestTable.read(ROOT.resolve(".ci/tests.tsv"));
  private static final String TEST_ANNOTATION =
      "@(Test|ParameterizedTest|RepeatedTest|TestFactory)\\b";
  private static final Pattern TEST_METHOD = Pattern.compile("(?m)^ +" + TEST_ANNOTATION);
  private static final Pattern NESTED_TEST_METHOD = Pattern.compile("(?m)^ {4}" + TEST_ANNOTATION);
  private static final Pattern SKIPPED =
      Pattern.compile(
          "(?m)^ *@(Disabled|Enabled(?!OnOs\\(OS\\.LINUX\\))|Test\\n +(private|static) )");
  private static final Pattern RUNS_ALONE = Pattern.compile("(?m)^@(Exclusive|WithPodman)\\b");

  /// The soak, and the tool that records a release.
  private static final Set<String> MANUAL =
      Set.of("acceptance.soak.SoakTest", "acceptance.releases.Recording");

  /// The limits are in the seconds that [#seconds] derives from the table. `CONTRIBUTING.md`
  /// relates them to the minutes that a run may take.
  private static final int MAX_VERIFY_SECONDS = 150;

  private static final int MAX_CHECK_SECONDS = 720;
  private static final int MAX_SLICE_SECONDS = 900;

  /// The last slice also lints all files.
  private static final int LINT_SECONDS = 300;

  /// By class name, as the table writes it.
  private static final Map<String, String> SOURCES = new TreeMap<>();

  private static final Map<String, String> MODULES = new TreeMap<>();

  /// Maven runs these one after the other.
  private record Stage(String module, boolean runsAlone) {}

  @BeforeAll
  static void readTestSources() throws IOException {
    var modules = Pattern.compile("<module>(.*)</module>");
    for (var module :
        modules.matcher(Files.readString(ROOT.resolve("pom.xml"))).results().toList()) {
      Path folder = ROOT.resolve(module.group(1)).resolve("src/test/java");
      if (Files.exists(folder)) {
        try (Stream<Path> files = Files.walk(folder)) {
          for (Path file : files.filter(it -> it.toString().endsWith(".java")).toList()) {
            String path = folder.relativize(file).toString().replace('/', '.');
            String name = path.replaceAll("^io\\.millrace\\.|\\.java$", "");
            SOURCES.put(name, Files.readString(file));
            MODULES.put(name, module.group(1));
          }
        }
      }
    }
  }

  @Test
  void everyAcceptanceTestHasARow() {
    List<String> listed = TABLE.rows().stream().map(Row::test).toList();

    assertThat(testClasses().filter(it -> it.startsWith("acceptance.") && !listed.contains(it)))
        .as("classes that need a row in .ci/tests.tsv")
        .isEmpty();
  }

  @Test
  void everyRowNamesATest() {
    assertThat(TABLE.rows()).map(Row::test).filteredOn(it -> !exists(it)).isEmpty();
  }

  @Test
  void onlyTheSoakIsOutsideCi() {
    assertThat(TABLE.rows())
        .filteredOn(row -> row.part().equals("manual"))
        .map(Row::test)
        .hasSameElementsAs(MANUAL);
    assertThat(testClasses().filter(it -> !it.endsWith("Test") && !MANUAL.contains(it)))
        .as("Maven runs only classes whose names end with Test")
        .isEmpty();
  }

  @Test
  void junitSkipsNoTest() {
    assertThat(SOURCES.keySet())
        .filteredOn(it -> hasSkippedTest(SOURCES.get(it)))
        .as("tests that are disabled, conditional, private, static, or in a class without @Nested")
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "@Disabled\nclass ATest {\n  @Test\n  void a() {}\n}",
        "  @Test\n  @EnabledIfEnvironmentVariable(named = A, matches = B)\n  void a() {}",
        "  @Test\n  @DisabledOnOs(OS.LINUX)\n  void a() {}",
        "  @Test\n  private void a() {}",
        "  @Nested\n  class A {\n  }\n  static class BTest {\n    @Test\n    void b() {}\n  }"
      })
  void aSkippedTestIsRecognized(String source) {
    assertThat(hasSkippedTest(source)).isTrue();
  }

  @Test
  void theLongProfileSelectsEveryPartOfCi() throws IOException {
    assertThat(Files.readString(ROOT.resolve("pom.xml")))
        .contains("<tests.parts>verify,check," + String.join(",", TABLE.slices()) + "<");
  }

  @Test
  void theRecordedDurationsFitTheLimits() {
    assertThat(seconds("verify")).as("mvn verify").isLessThan(MAX_VERIFY_SECONDS);
    assertThat(seconds("verify") + seconds("check")).as(".ci/check").isLessThan(MAX_CHECK_SECONDS);
    assertThat(secondsBySlice())
        .allSatisfy((_, seconds) -> assertThat(seconds).isLessThan(MAX_SLICE_SECONDS));
  }

  @Test
  void theSlicesAreBalanced() {
    Map<String, Double> slices = secondsBySlice();
    double mean = slices.values().stream().mapToDouble(it -> it).average().orElseThrow();

    assertThat(slices)
        .allSatisfy((_, seconds) -> assertThat(seconds).isCloseTo(mean, withinPercentage(25)));
  }

  @Test
  void theSlicesAreNumberedFromOne() {
    List<String> slices = TABLE.slices();

    assertThat(slices)
        .isEqualTo(IntStream.rangeClosed(1, slices.size()).mapToObj(Integer::toString).toList());
  }

  @Test
  void everyTestThatTheManualCitesRunsInCi() throws IOException {
    List<String> inCi = testClasses().filter(it -> !MANUAL.contains(it)).toList();
    List<String> unknown = new ArrayList<>();
    try (Stream<Path> files = Files.walk(ROOT.resolve("docs"))) {
      for (Path page : files.filter(it -> it.toString().endsWith(".md")).toList()) {
        Pattern.compile("`(([A-Z]\\w*Test)(#\\w+)?)`")
            .matcher(Files.readString(page))
            .results()
            .filter(cited ->
                inCi.stream()
                    .filter(it -> it.endsWith("." + cited.group(2)))
                    .noneMatch(it -> exists(it.replaceFirst("\\w+$", cited.group(1)))))
            .forEach(cited -> unknown.add(page.getFileName() + ": " + cited.group(1)));
      }
    }
    assertThat(unknown).isEmpty();
  }

  @Test
  void aMethodsRowOverridesThatOfItsClassAndAnUnlistedTestRunsInEveryBuild() {
    var table = new TestTable(List.of("# a comment", "check\t1.5\ta.BTest", "3\t9\ta.BTest#long"));

    assertThat(table.rowsOf("io.millrace.a.BTest", "long")).map(Row::part).containsExactly("3");
    assertThat(table.rowsOf("io.millrace.a.BTest$Nested", "other"))
        .containsExactly(new Row("check", 1.5, "a.BTest"));
    assertThat(table.rowsOf("io.millrace.a.NewTest", "any"))
        .map(Row::part)
        .containsExactly("verify");
    assertThatThrownBy(() -> new TestTable(List.of("0\t1\ta.BTest")))
        .hasMessageContaining("a.BTest");
  }

  private static Stream<String> testClasses() {
    return SOURCES.entrySet().stream()
        .filter(it -> TEST_METHOD.matcher(it.getValue()).find())
        .filter(it -> !it.getValue().matches("(?s).*\\n(public )?(abstract class|interface) .*"))
        .map(Map.Entry::getKey);
  }

  private static boolean hasSkippedTest(String source) {
    return TEST_METHOD.matcher(source).find()
        && (SKIPPED.matcher(source).find()
            || Stream.of(source.split("\n  }\n", -1))
                .anyMatch(member ->
                    NESTED_TEST_METHOD.matcher(member).find() && !member.contains("@Nested")));
  }

  private static boolean exists(String test) {
    String[] name = test.split("#", 2);
    String source = SOURCES.get(name[0]);
    return source != null && (name.length == 1 || source.contains(" " + name[1] + "("));
  }

  private static Map<String, Double> secondsBySlice() {
    Map<String, Double> slices =
        new TreeMap<>(TABLE.slices().stream().collect(toMap(it -> it, TestTableTest::seconds)));
    slices.merge(TABLE.slices().getLast(), (double) LINT_SECONDS, Double::sum);
    return slices;
  }

  /// A stage runs two tests at a time, unless they run alone, and lasts as long as its longest one.
  private static double seconds(String part) {
    return TABLE.rows().stream()
        .filter(row -> row.part().equals(part))
        .collect(groupingBy(TestTableTest::stage, summarizingDouble(Row::seconds)))
        .entrySet()
        .stream()
        .mapToDouble(it ->
            it.getKey().runsAlone()
                ? it.getValue().getSum()
                : Math.max(it.getValue().getSum() / 2, it.getValue().getMax()))
        .sum();
  }

  private static Stage stage(Row row) {
    String type = row.test().split("#", 2)[0];
    return new Stage(
        MODULES.getOrDefault(type, ""), RUNS_ALONE.matcher(SOURCES.getOrDefault(type, "")).find());
  }
}

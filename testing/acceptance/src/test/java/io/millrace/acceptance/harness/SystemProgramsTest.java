package io.millrace.acceptance.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

@Smoke
class SystemProgramsTest {
  private static final Pattern START =
      Pattern.compile("new ProcessBuilder\\(|getRuntime\\(\\)\\s*\\.exec\\(");
  private static final Pattern ALLOWED =
      Pattern.compile("\"java\\.home\"|SystemPrograms\\.checked\\(");

  /// Runs openssl, so its users must stay out of the default set.
  private static final String OPENSSL_FIXTURE = "CompanyCa";

  @Test
  void theDefaultSetCannotStartAnInstalledProgram() {
    assertThatThrownBy(() -> Program.ofSystem("sh", "dash", "-c", "true").run())
        .hasMessageContaining("must need only a JDK");
  }

  /// Covers the other modules, whose tests are in the default set unless the table moves them.
  @Test
  void everyProcessOfATestIsOfTheJdkOrIsChecked() throws IOException {
    List<Path> sources = testSources();
    assertThat(sources).anyMatch(file -> file.endsWith("ArchitectureTest.java"));
    sources.removeIf(source -> source.endsWith(OPENSSL_FIXTURE + ".java"));
    for (Path source : sources) {
      String text = Files.readString(source);
      assertThat(START.matcher(text).results().count())
          .as("processes that %s starts without java.home or the check", source)
          .isLessThanOrEqualTo(ALLOWED.matcher(text).results().count());
    }
  }

  @Test
  void theTestsThatRunOpensslAreInSlices() throws IOException {
    List<String> rows = Files.readAllLines(Suite.basedir().resolve("../../.ci/tests.tsv"));
    for (Path source : testSources()) {
      String name = source.getFileName().toString().replace(".java", "");
      if (name.endsWith("Test") && Files.readString(source).contains(" " + OPENSSL_FIXTURE + " ")) {
        assertThat(rows)
            .filteredOn(row -> row.contains("." + name))
            .as(name)
            .isNotEmpty()
            .noneMatch(row -> row.startsWith("verify"));
      }
    }
  }

  private static List<Path> testSources() throws IOException {
    List<Path> sources = new ArrayList<>();
    try (Stream<Path> modules = Files.walk(Suite.basedir().resolve("../.."), 2)) {
      for (Path root :
          modules
              .map(module -> module.resolve("src/test/java"))
              .filter(Files::isDirectory)
              .toList()) {
        try (Stream<Path> files = Files.walk(root)) {
          files.filter(file -> file.toString().endsWith(".java")).forEach(sources::add);
        }
      }
    }
    return sources;
  }
}

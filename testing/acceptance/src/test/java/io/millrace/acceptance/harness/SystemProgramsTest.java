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

  @Test
  void theDefaultSetCannotStartAnInstalledProgram() {
    assertThatThrownBy(() -> Program.ofSystem("sh", "dash", "-c", "true").run())
        .hasMessageContaining("must need only a JDK");
  }

  /// Covers the other modules, whose tests are all in the default set.
  @Test
  void everyProcessOfATestIsOfTheJdkOrIsChecked() throws IOException {
    List<Path> sources = testSources();
    assertThat(sources).anyMatch(file -> file.endsWith("ArchitectureTest.java"));
    for (Path source : sources) {
      String text = Files.readString(source);
      assertThat(START.matcher(text).results().count())
          .as("processes that %s starts without java.home or the check", source)
          .isLessThanOrEqualTo(ALLOWED.matcher(text).results().count());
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

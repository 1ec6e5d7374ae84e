package io.millrace.acceptance.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DynamicTest;

/// Chromium, led by a program in `clients/browser`.
final class Browser {
  private static final ObjectMapper JSON = new ObjectMapper();

  private Browser() {}

  /// What one check found out.
  ///
  /// @param failure null where all held
  record Check(String name, @Nullable String failure) {

    DynamicTest asTest() {
      return dynamicTest(name, () -> assertThat(failure).isNull());
    }
  }

  /// Goes through all checks of a program, in their order.
  ///
  /// @param command the program, then its arguments
  static List<Check> check(String... command) {
    Path home = Suite.basedir().resolve("clients/browser");
    if (!Files.exists(home.resolve("node_modules/playwright-core/package.json"))) {
      throw new AssertionError("npm packages are missing: run 'npm ci' in " + home);
    }
    if (!Files.isExecutable(Path.of("/usr/bin/chromium"))) {
      throw new AssertionError("/usr/bin/chromium is missing: install the package 'chromium'");
    }
    Program.Ended ended =
        Program.ofSystem("node", "nodejs", command)
            .in(home)
            .within(Duration.ofMinutes(10))
            .run()
            .expectSuccess();
    List<Check> checks = new ArrayList<>();
    for (String line : ended.lines()) {
      try {
        checks.add(JSON.readValue(line, Check.class));
      } catch (JsonProcessingException e) {
        throw new AssertionError("not a check: " + line, e);
      }
    }
    return checks;
  }
}

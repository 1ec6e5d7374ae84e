package io.millrace.acceptance.ecosystem;

import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// A copy of a Maven project, which a test builds with its own dependencies.
record MavenProject(Path directory) {
  private static final Set<String> NOT_COPIED = Set.of("target", "node_modules", ".git");

  /// @param path relative to this module
  static MavenProject copyOf(String path) throws IOException {
    Path directory = Suite.scratchDirectory("project");
    copy(Suite.basedir().resolve(path), directory);
    return new MavenProject(directory);
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> entries = Files.list(from)) {
      for (Path entry : entries.toList()) {
        String name = entry.getFileName().toString();
        if (!NOT_COPIED.contains(name)) {
          Files.copy(entry, to.resolve(name));
          if (Files.isDirectory(entry)) {
            copy(entry, to.resolve(name));
          }
        }
      }
    }
  }

  /// Runs Maven, which must succeed, and returns its output.
  String mvn(String... arguments) {
    List<String> all = new ArrayList<>(List.of("--batch-mode", "--no-transfer-progress"));
    all.addAll(List.of(arguments));
    return Program.ofSystem("mvn", "maven", all.toArray(String[]::new))
        .in(directory)
        .with("JAVA_HOME", System.getProperty("java.home"))
        .within(Duration.ofMinutes(20))
        .run()
        .expectSuccess()
        .out();
  }
}

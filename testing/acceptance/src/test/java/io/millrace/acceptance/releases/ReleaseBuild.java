package io.millrace.acceptance.releases;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.File;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Compiles a release from the git history with one run of `javac`, and caches it in the build
/// directory. The release gets its own version of Kafka's libraries, and today's other
/// dependencies.
public final class ReleaseBuild {

  private ReleaseBuild() {}

  /// Skips the calling test if the history lacks the commit, as in a shallow clone.
  public static String classPath(Release release) throws IOException {
    Program.Ended pom = git("show", release + ":pom.xml");
    assumeTrue(pom.exitCode() == 0, "commit " + release + " is missing: run git fetch --unshallow");
    String libraries = libraries(pom.out().split("</?kafka.version>")[1]);
    Path classes = Suite.target().resolve("releases/" + release);
    if (!Files.exists(classes)) {
      Path work = Suite.scratchDirectory("release");
      Files.createDirectories(classes.getParent());
      try {
        Files.move(compile(release, libraries, work), classes);
      } catch (FileAlreadyExistsException _) {
        // Another test JVM has compiled it meanwhile.
      }
      Suite.delete(work);
    }
    return classes + File.pathSeparator + libraries;
  }

  private static Path compile(Release release, String libraries, Path work) throws IOException {
    Path archive = work.resolve("sources.zip");
    git("archive", "-0", "-o", archive.toString(), release.toString(), "*/src/main/*")
        .expectSuccess();
    Path sources = work.resolve("java");
    Path classes = work.resolve("resources");
    try (var zip = new ZipFile(archive.toFile())) {
      for (ZipEntry entry : zip.stream().filter(it -> !it.isDirectory()).toList()) {
        // Merges the modules. As on the real class path, the resources of cli take precedence.
        Path file = work.resolve(entry.getName().replaceFirst(".*?/src/main/", ""));
        if (!Files.exists(file)) {
          Files.createDirectories(file.getParent());
          Files.copy(zip.getInputStream(entry), file);
        }
      }
    }
    // The compiler finds all other classes from the entry point and the logging providers.
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "-J-XX:+UseSerialGC",
                "-J-XX:TieredStopAtLevel=1",
                "-proc:none",
                "-nowarn",
                "-parameters"));
    arguments.addAll(
        List.of("-cp", libraries, "-sourcepath", sources.toString(), "-d", classes.toString()));
    for (String root : List.of("Main", "logging/Slf4jProvider", "logging/PlatformLoggers")) {
      arguments.add(sources.resolve("io/millrace/cli/" + root + ".java").toString());
    }
    Program.of(
            Path.of(System.getProperty("java.home"), "bin", "javac"),
            arguments.toArray(String[]::new))
        .within(Duration.ofMinutes(5))
        .run()
        .expectSuccess();
    return classes;
  }

  private static String libraries(String kafkaVersion) throws IOException {
    try (Stream<Path> jars =
        Stream.concat(
            Files.list(Millrace.libraries()),
            Files.list(Suite.target().resolve("clients/kafka-4.3")))) {
      return jars.filter(jar -> isLibrary(jar.getFileName().toString(), kafkaVersion))
          .map(Path::toString)
          .sorted()
          .collect(Collectors.joining(File.pathSeparator));
    }
  }

  private static boolean isLibrary(String name, String kafkaVersion) {
    return name.startsWith("kafka")
        ? name.endsWith("-" + kafkaVersion + ".jar")
        : name.endsWith(".jar") && !name.startsWith("millrace");
  }

  private static Program.Ended git(String... arguments) {
    return Program.ofSystem("git", "git", arguments).in(Suite.basedir().resolve("../..")).run();
  }
}

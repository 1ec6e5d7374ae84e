package io.millrace.toolkit.process;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A directory of third-party jars that a command needs, but the distribution does not contain.
public record Jars(Path directory) {
  private static final String RESOLVER = "io.millrace.artifacts.MavenResolver";
  private static final Pattern COORDINATES = Pattern.compile("[\\w.-]+(:[\\w.+-]+){2,4}");

  public static boolean isCoordinates(String text) {
    return COORDINATES.matcher(text).matches();
  }

  /// Maven artifacts with their dependencies. The first use downloads them, in a second JVM. A
  /// snapshot is resolved again at each use.
  public static Jars fetch(Console console, List<String> coordinates) throws IOException {
    String name = coordinates.getFirst().split(":")[1];
    UUID key = UUID.nameUUIDFromBytes(coordinates.toString().getBytes(StandardCharsets.UTF_8));
    Path directory = cache().resolve(name + "-" + key).toAbsolutePath();
    if (coordinates.stream().anyMatch(each -> each.matches(".*(-SNAPSHOT|:LATEST|:RELEASE)"))) {
      var builds = new SnapshotBuilds(directory);
      Path next = builds.newDirectory();
      if (download(console, coordinates, next)) {
        return builds.add(next);
      }
      Jars previous = builds.latest().orElseThrow(() -> failure(coordinates));
      console.note("Using the previous download, " + previous.directory + ".");
      return previous;
    }
    if (!Files.isDirectory(directory) && !download(console, coordinates, directory)) {
      throw failure(coordinates);
    }
    return new Jars(directory);
  }

  private static boolean download(Console console, List<String> coordinates, Path directory)
      throws IOException {
    console.note("Fetching " + coordinates.getFirst() + " and its dependencies.");
    List<String> arguments = new ArrayList<>(coordinates);
    arguments.addFirst(directory.toString());
    try (var _ = Deadline.current().pause()) {
      return ToolProcess.run(
              List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"), RESOLVER, arguments)
          == ExitCode.OK;
    }
  }

  private static CommandFailure failure(List<String> coordinates) {
    return CommandFailure.failed(
        "cannot fetch " + String.join(", ", coordinates),
        "check the coordinates, and the repositories, mirrors and proxy in "
            + System.getenv().getOrDefault("MILLRACE_MAVEN_SETTINGS", "~/.m2/settings.xml"));
  }

  private static Path cache() {
    String base = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
    return (base.isEmpty() ? Path.of(System.getProperty("user.home"), ".cache") : Path.of(base))
        .resolve("millrace", "artifacts");
  }

  public List<Path> files() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
    }
  }

  public String classPath() throws IOException {
    return files().stream().map(Path::toString).collect(Collectors.joining(File.pathSeparator));
  }

  /// A class loader that sees only these jars and the JDK.
  public URLClassLoader newClassLoader() throws IOException {
    return newClassLoader(List.of());
  }

  /// @param others are searched after these jars
  public URLClassLoader newClassLoader(List<Path> others) throws IOException {
    List<URL> urls = new ArrayList<>();
    for (Path file : Stream.concat(files().stream(), others.stream()).toList()) {
      urls.add(file.toUri().toURL());
    }
    return new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }
}

package io.millrace.acceptance.harness;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/// A Java from 17 to 22, for clients that need `Subject.getSubject`: later ones refuse it.
public final class JavaBefore23 {
  private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"(\\d+)");

  private JavaBefore23() {}

  /// One of our programs, compiled for Java 17. The class path holds the client that it uses.
  public static Program program(String classPath, Class<?> main, String... arguments) {
    Path java = find();
    String all = compile(main, classPath) + File.pathSeparator + classPath;
    List<String> words = new ArrayList<>(List.of("-Xmx256m", "-cp", all, main.getName()));
    words.addAll(List.of(arguments));
    return Program.of(java, words.toArray(String[]::new));
  }

  /// Debian's directory comes first, then the neighbours of the JDK that runs the suite.
  private static Path find() {
    Path neighbours = Path.of(System.getProperty("java.home")).toAbsolutePath().getParent();
    return Stream.of(Path.of("/usr/lib/jvm"), neighbours)
        .flatMap(directory -> list(directory).stream())
        .filter(JavaBefore23::fits)
        .map(home -> home.resolve("bin/java"))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseThrow(() ->
            new AssertionError(
                "no Java from 17 to 22 in /usr/lib/jvm or beside the JDK of the suite"
                    + ": install the package 'openjdk-17-jre-headless'"
                    + " or 'openjdk-21-jre-headless'"));
  }

  private static List<Path> list(Path directory) {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean fits(Path home) {
    try {
      Matcher version = VERSION.matcher(Files.readString(home.resolve("release")));
      int feature = version.find() ? Integer.parseInt(version.group(1)) : 0;
      return feature >= 17 && feature < 23;
    } catch (IOException _) {
      return false; // No Java lies here.
    }
  }

  private static Path compile(Class<?> main, String classPath) {
    Path source =
        Suite.basedir().resolve("src/test/java/" + main.getName().replace('.', '/') + ".java");
    Path classes = Suite.scratchDirectory("java-17-");
    StringWriter said = new StringWriter();
    PrintWriter out = new PrintWriter(said);
    int status =
        ToolProvider.findFirst("javac")
            .orElseThrow(() -> new AssertionError("the suite runs on a JRE: it needs a JDK"))
            .run(
                out,
                out,
                "--release",
                "17",
                "-proc:none",
                "-cp",
                classPath,
                "-d",
                classes.toString(),
                source.toString());
    if (status != 0) {
      throw new AssertionError("cannot compile " + source + " for Java 17:\n" + said);
    }
    return classes;
  }
}

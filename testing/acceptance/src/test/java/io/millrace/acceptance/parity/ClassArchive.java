package io.millrace.acceptance.parity;

import static java.util.stream.Collectors.joining;

import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/// A CDS archive, which shortens the start of a JVM. Until it exists, each process lists the
/// classes that it loads. A JVM ignores an archive of other jars or of another JDK.
enum ClassArchive {
  KAFKA,
  CLIENTS;

  /// An archive can only be made from jars, and they must come first.
  static final String CLASS_PATH = entries(true) + File.pathSeparator + entries(false);

  private final Path directory =
      Suite.target().resolve("parity/archives").resolve(name().toLowerCase(Locale.ROOT));
  private final Path archive = directory.resolve("classes.jsa");

  private static String entries(boolean jars) {
    return Stream.of(Suite.classPath().split(File.pathSeparator))
        .filter(entry -> entry.endsWith(".jar") == jars)
        .collect(joining(File.pathSeparator));
  }

  /// Makes a Java program on [#CLASS_PATH] use the archive, or list its classes.
  Program applyTo(Program program) {
    directory.toFile().mkdirs();
    return program.with(
        "JDK_JAVA_OPTIONS",
        Files.exists(archive)
            ? "-Xlog:disable '-XX:SharedArchiveFile=" + archive + "'"
            : "'-XX:DumpLoadedClassList=" + directory.resolve("%p.list") + "'");
  }

  /// Creates the archive from the longest list, unless it exists. Call it after a whole run.
  synchronized void create() {
    if (Files.exists(archive)) {
      return;
    }
    File[] lists = directory.toFile().listFiles((_, name) -> name.endsWith(".list"));
    File longest = Stream.of(lists).max(Comparator.comparingLong(File::length)).orElseThrow();
    Path next = directory.resolve("next.jsa");
    var options =
        List.of(
            "-Xshare:dump",
            "-XX:+AOTClassLinking",
            "-XX:SharedClassListFile=" + longest,
            "-XX:SharedArchiveFile=" + next);
    Program.ofJava(options, entries(true), "unused").run().expectSuccess();
    try {
      Files.move(next, archive, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

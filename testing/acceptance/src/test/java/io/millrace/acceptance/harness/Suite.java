package io.millrace.acceptance.harness;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The settings of a run of the suite (system properties, given by the module's `pom.xml`) and its
/// places on disk.
public final class Suite {
  private static final AtomicInteger NAMES = new AtomicInteger();
  private static final String RUN = Long.toString(System.nanoTime() & 0xffffff, 36);
  private static final Path SCRATCH = target().resolve("scratch");

  private Suite() {}

  /// Which broker is judged.
  public enum Judged {
    /// The built distribution, through `./millrace cluster`.
    MILLRACE,
    /// Apache Kafka of the pinned version, to prove the tests.
    KAFKA
  }

  /// The switch `acceptance.broker`.
  public static Judged judged() {
    return switch (System.getProperty("acceptance.broker", "millrace")) {
      case "millrace" -> Judged.MILLRACE;
      case "kafka" -> Judged.KAFKA;
      case String other ->
          throw new IllegalArgumentException("acceptance.broker=" + other + ": millrace or kafka");
    };
  }

  /// How often the kill test kills (`acceptance.kills`).
  public static int kills() {
    return Integer.parseInt(System.getProperty("acceptance.kills", "5"));
  }

  /// A source of random moments. Its seed is printed; `acceptance.seed` repeats one.
  public static Random random(String concern) {
    String given = System.getProperty("acceptance.seed", "");
    long seed = given.isEmpty() ? ThreadLocalRandom.current().nextLong() : Long.parseLong(given);
    System.out.println(concern + ": -Dacceptance.seed=" + seed);
    return new Random(seed);
  }

  /// The seeds that a property such as `1-50,77` selects; 1 to 10 if it is not set.
  public static LongStream seeds(String property) {
    return Stream.of(System.getProperty(property, "1-10").split(","))
        .map(range -> range.split("-", 2))
        .flatMapToLong(
            it -> LongStream.rangeClosed(Long.parseLong(it[0]), Long.parseLong(it[it.length - 1])));
  }

  /// The directory of this module.
  public static Path basedir() {
    return Path.of(System.getProperty("acceptance.basedir", "")).toAbsolutePath();
  }

  /// The module's build directory.
  public static Path target() {
    String given = System.getProperty("acceptance.target", "");
    return given.isEmpty() ? basedir().resolve("target") : Path.of(given);
  }

  /// A place for files of this run, below the build directory.
  public static Path scratch() {
    try {
      return Files.createDirectories(SCRATCH);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// A fresh directory in [#scratch()].
  public static Path scratchDirectory(String prefix) {
    try {
      return Files.createTempDirectory(scratch(), prefix);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// A name that no other test of this run uses: tests share a broker and know no order.
  public static String unique(String what) {
    return what + "-" + RUN + "-" + NAMES.incrementAndGet();
  }

  /// The class path of this JVM: Kafka's clients, tools and broker.
  public static String classPath() {
    String whole =
        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
    StringBuilder jars = new StringBuilder();
    for (String entry : whole.split(File.pathSeparator, -1)) {
      if (!entry.endsWith(".xml")) {
        jars.append(jars.isEmpty() ? "" : File.pathSeparator).append(entry);
      }
    }
    return jars.toString();
  }

  /// The same with Kafka's own jars of the release before, which the build copied, in the place of
  /// the pinned ones.
  public static String classPathOfTheReleaseBefore() {
    return classPathOfKafka("4.3");
  }

  /// The same for any release that the build copies.
  public static String classPathOfKafka(String release) {
    Path jars = target().resolve("clients/kafka-" + release);
    if (!Files.isDirectory(jars)) {
      throw new AssertionError("no jars of Apache Kafka in " + jars + ": let Maven copy them");
    }
    StringBuilder all = new StringBuilder(jars.resolve("*").toString());
    for (String entry : classPath().split(File.pathSeparator, -1)) {
      if (!entry.contains("/org/apache/kafka/")) {
        all.append(File.pathSeparator).append(entry);
      }
    }
    return all.toString();
  }

  /// Deletes a directory with all that is in it; one that is not there is fine.
  public static void delete(@Nullable Path root) {
    if (root == null || !Files.exists(root)) {
      return;
    }
    try {
      Utils.delete(root.toFile());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Like [Files#walk], but tolerates files that a running node deletes or renames meanwhile.
  public static Stream<Path> walk(Path root) {
    return Stream.concat(
        Stream.of(root),
        Stream.ofNullable(root.toFile().list())
            .flatMap(Stream::of)
            .flatMap(name -> walk(root.resolve(name))));
  }
}

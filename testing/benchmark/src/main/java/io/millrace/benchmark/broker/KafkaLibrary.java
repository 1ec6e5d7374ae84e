package io.millrace.benchmark.broker;

import io.millrace.artifacts.MavenResolver;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The jars of Apache Kafka's broker, in a directory: given, or fetched once from Maven Central
/// with Maven's resolver.
///
/// @param directory where the jars lie
/// @param version Kafka's version
public record KafkaLibrary(Path directory, String version) {
  /// Where fetched jars stay.
  public static final Path CACHE = Path.of(System.getProperty("user.home"), ".cache", "millrace");

  private static final String LOGGING = "org.apache.logging.log4j:log4j-slf4j-impl:2.25.4";
  private static final String MIRROR_MAKER_VERSION = "4.3.1";
  private static final String CORE_JAR = "kafka_2.13-";

  /// Jars that somebody has already, such as the `libs` directory of a distribution.
  public static KafkaLibrary in(Path directory) throws IOException {
    try (DirectoryStream<Path> cores = Files.newDirectoryStream(directory, CORE_JAR + "*.jar")) {
      for (Path core : cores) {
        String file = core.getFileName().toString();
        if (!file.contains("sources")) {
          String version = file.substring(CORE_JAR.length(), file.length() - ".jar".length());
          return new KafkaLibrary(directory, version);
        }
      }
    }
    throw new IOException(
        directory + " holds no " + CORE_JAR + "*.jar: give the libs directory of Apache Kafka");
  }

  /// The jars of `version` below `cache`, fetched where they are not there yet. They get their
  /// final name when all of them have arrived.
  public static KafkaLibrary fetched(String version, Path cache) throws IOException {
    Path directory = cache.resolve("kafka-" + version);
    if (Files.exists(directory)) {
      return in(directory);
    }
    System.err.printf("bench: fetching Apache Kafka %s into %s, once%n", version, directory);
    try {
      // As in Kafka's own distribution, slf4j goes to log4j2.
      MavenResolver.ofUser()
          .copy(
              List.of(
                  "org.apache.kafka:kafka_2.13:" + version,
                  "org.apache.kafka:kafka-tools:" + version,
                  LOGGING),
              directory);
    } catch (IOException e) {
      throw new IOException(
          "Apache Kafka "
              + version
              + " was not fetched; --kafka-lib DIR takes jars that are there already, such as the"
              + " libs directory of a distribution of Kafka. "
              + e.getMessage(),
          e);
    }
    return in(directory);
  }

  /// The jars of MirrorMaker 2, fetched once.
  static KafkaLibrary mirrorMaker() throws IOException {
    Path directory = CACHE.resolve("mirror-maker-" + MIRROR_MAKER_VERSION);
    if (!Files.exists(directory)) {
      MavenResolver.ofUser()
          .copy(
              List.of("org.apache.kafka:connect-mirror:" + MIRROR_MAKER_VERSION, LOGGING),
              directory);
    }
    return new KafkaLibrary(directory, MIRROR_MAKER_VERSION);
  }

  /// The jar with Kafka's `LocalTieredStorage`, fetched once.
  public static Path tierPlugin(String version) throws IOException {
    return MavenResolver.ofUser()
        .file("org.apache.kafka:kafka-storage:jar:test-fixtures:" + version);
  }

  /// The class path of all jars.
  String classPath() {
    return directory.resolve("*").toString();
  }
}

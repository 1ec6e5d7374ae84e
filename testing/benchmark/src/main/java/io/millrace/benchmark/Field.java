package io.millrace.benchmark;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.FaultyDisk;
import io.millrace.benchmark.broker.FloorBroker;
import io.millrace.benchmark.broker.KafkaBroker;
import io.millrace.benchmark.broker.KafkaLibrary;
import io.millrace.benchmark.broker.MillraceBroker;
import io.millrace.benchmark.report.Report;
import io.millrace.toolkit.process.Children;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The brokers that compete, and the directory in which their data lie while they do.
final class Field implements AutoCloseable {
  private static final String NONE = "none";
  private static final String KAFKA = "kafka";

  private static final String WRITE_CACHING = "write.caching=true\n";

  private final Options options;
  private final Path directory;
  private final List<BrokerUnderTest> brokers = new ArrayList<>();

  private Field(Path directory, Options options) {
    this.options = options;
    this.directory = directory;
  }

  /// Configures and formats every broker that the options name.
  static Field prepare(Options options) throws IOException {
    Path parent = options.dir == null ? Path.of(System.getProperty("java.io.tmpdir")) : options.dir;
    Files.createDirectories(parent);
    Field field =
        new Field(Files.createTempDirectory(parent.toAbsolutePath(), "millrace-bench-"), options);
    Children.deleteOnExit(field.directory);
    try {
      if (!options.millrace.equals(NONE)) {
        field.addMillrace("millrace", options.millrace, field.settings());
      }
      for (String against : options.against) {
        if (against.equals(KAFKA)) {
          field.add(KafkaBroker.prepare(library(options), field.home(KAFKA), options.jvmOptions));
        } else if (against.equals(Report.CACHING)) {
          field.addMillrace(Report.CACHING, options.millrace, WRITE_CACHING);
        } else if (!against.equals(NONE)) {
          field.addMillrace(Report.OTHER_BUILD, against, field.settings());
        }
      }
      return field;
    } catch (IOException | RuntimeException e) {
      field.close();
      throw e;
    }
  }

  List<BrokerUnderTest> brokers() {
    return List.copyOf(brokers);
  }

  /// Whether two builds of Millrace compete, whose differences are small.
  boolean hasTwoBuilds() {
    return brokers.size() == 2 && Report.isVariant(brokers.getLast().name());
  }

  boolean comparesBuilds() {
    return brokers.stream().anyMatch(it -> Report.isVariant(it.name()));
  }

  /// A floor for one row, which the caller closes.
  BrokerUnderTest floor() throws IOException {
    return withDisks(FloorBroker.prepare(home("floor"), settings()));
  }

  Path directory() {
    return directory;
  }

  private String settings() {
    return options.writeCaching ? WRITE_CACHING : "";
  }

  private BrokerUnderTest withDisks(BrokerUnderTest make) throws IOException {
    if (options.emulatesDisks()) {
      new FaultyDisk(make)
          .emulate(
              Objects.requireNonNullElse(options.syncMs, 0),
              Objects.requireNonNullElse(options.iops, 0));
    }
    return make;
  }

  private void addMillrace(String name, String command, String settings) throws IOException {
    System.err.println("bench: preparing " + command);
    add(MillraceBroker.prepare(name, Path.of(command), home(name), options.jvmOptions, settings));
  }

  private static KafkaLibrary library(Options options) throws IOException {
    if (options.kafkaLib != null) {
      return KafkaLibrary.in(options.kafkaLib.toAbsolutePath());
    }
    System.err.println("bench: preparing Apache Kafka " + options.kafkaVersion);

    return KafkaLibrary.fetched(options.kafkaVersion, KafkaLibrary.CACHE);
  }

  private Path home(String name) throws IOException {
    return Files.createDirectories(directory.resolve(name));
  }

  private void add(BrokerUnderTest broker) throws IOException {
    brokers.add(withDisks(broker));
  }

  @Override
  public void close() throws IOException {
    for (BrokerUnderTest broker : brokers) {
      broker.close();
    }
    try (Stream<Path> files = Files.walk(directory)) {
      files
          .sorted(Comparator.reverseOrder())
          .forEach(file -> {
            try {
              Files.deleteIfExists(file);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          });
    }
  }
}

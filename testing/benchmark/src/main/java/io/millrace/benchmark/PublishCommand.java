package io.millrace.benchmark;

import io.millrace.benchmark.broker.BrokerUnderTest;
import io.millrace.benchmark.broker.KafkaBroker;
import io.millrace.benchmark.publish.Publication;
import io.millrace.benchmark.publish.PublishedRow;
import io.millrace.benchmark.publish.PublishedRows;
import io.millrace.benchmark.publish.Publisher;
import io.millrace.benchmark.report.Report;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/// `millrace bench --publish`.
record PublishCommand(CommandLine command, Options options) {
  /// Returns the exit code.
  int run(Path directory) throws IOException {
    List<PublishedRow> rows = chosen();
    if (options.list) {
      rows.forEach(row -> System.out.printf("%-15s %s%n", row.name(), row.title()));
      return 0;
    }
    check(directory);
    var settings =
        new Publisher.Settings(
            Instant.now(),
            options.quick,
            options.runs(),
            options.maxWarmUp,
            options.maxNoisePercent / 100);
    options.against = List.of(Report.CACHING, KafkaBroker.NAME);
    try (Field field = Field.prepare(options);
        BrokerUnderTest floor = field.floor()) {
      var publication = Publication.open(directory, Conditions.of(field.brokers(), options));
      List<BrokerUnderTest> brokers = new ArrayList<>(field.brokers());
      if (!options.noFloor) {
        brokers.add(floor);
      }
      List<PublishedRow> due = options.rows.isEmpty() ? publication.incomplete(rows) : rows;
      new Publisher(brokers, settings).run(due, publication);
      System.out.print(publication.page());
      List<PublishedRow> incomplete = publication.incomplete(rows);
      for (PublishedRow row : incomplete) {
        System.err.printf("bench: %s lacks figures; run the same command again%n", row.name());
      }
      return publication.hasFailure(rows) ? Main.FAILED : incomplete.isEmpty() ? 0 : Main.NOISY;
    }
  }

  private List<PublishedRow> chosen() {
    List<String> names = PublishedRows.ALL.stream().map(PublishedRow::name).toList();
    for (String name : options.rows) {
      require(
          names.stream().anyMatch(it -> it.startsWith(name)),
          "has no row that begins with '" + name + "'; with --list it shows its rows");
    }
    return PublishedRows.ALL.stream()
        .filter(row -> options.rows.isEmpty() || options.namesRow(row.name(), names))
        .toList();
  }

  private void check(Path directory) {
    require(
        Files.isDirectory(directory) && Files.isWritable(directory),
        directory + ": not a writable directory");
    List<String> refused = new ArrayList<>();
    if (!options.quick) {
      refused.addAll(Conditions.overrides(options, System.getenv()));
    }
    for (String option :
        List.of("--against", "--set", "--passes", "--check", "--html", "--format", "--json")) {
      if (command.getParseResult().hasMatchedOption(option)) {
        refused.add(option);
      }
    }
    require(
        refused.isEmpty(),
        "writes a fixed table of the shipped defaults: run it without "
            + String.join(", ", refused));
    require(!options.millrace.equals("none"), "needs a millrace command");
  }

  private void require(boolean condition, String problem) {
    if (!condition) {
      throw new ParameterException(command, "--publish " + problem);
    }
  }
}

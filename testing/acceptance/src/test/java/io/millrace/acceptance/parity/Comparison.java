package io.millrace.acceptance.parity;

import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Software;
import io.millrace.acceptance.harness.Suite;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Runs a seed on both brokers, and leaves its logs in `target/parity`. Kafka's history stays there
/// too, and serves later comparisons of the same scenario with other builds of Millrace.
final class Comparison {
  private final Scenario scenario;
  private final Path directory;
  private final List<String> timeline = new ArrayList<>();
  private final List<Counts> kafka = new ArrayList<>();
  private final List<Counts> millrace = new ArrayList<>();

  Comparison(long seed) {
    scenario = ScenarioGenerator.generate(seed);
    directory = Suite.target().resolve("parity/seed-" + seed);
  }

  /// Fails with the scenario, the timelines and the command that repeats it.
  ///
  /// @param alwaysOnKafka whether Kafka runs even if the verdict does not depend on it
  void requireParity(boolean judgesTime, boolean alwaysOnKafka) {
    System.out.println(scenario.describe());
    long startMs = System.currentTimeMillis();
    List<Verdict.Excess> excesses;
    try {
      excesses = new Verdict(scenario, judgesTime).excesses(this::runKafka, this::runMillrace);
      if (alwaysOnKafka && kafka.isEmpty()) {
        runKafka(1);
      }
    } catch (AssertionError | RuntimeException e) {
      print("the run failed: " + e.getMessage());
      throw new AssertionError(report("the run failed: " + e.getMessage()), e);
    }
    long seconds = (System.currentTimeMillis() - startMs) / 1000;
    print((excesses.isEmpty() ? "passed" : "failed " + excesses) + " in " + seconds + " s");
    if (!excesses.isEmpty()) {
      throw new AssertionError(
          report(
              excesses.stream()
                  .map(it -> "\n  " + it)
                  .collect(joining("", "worse than Kafka:", ""))));
    }
  }

  private String report(String problem) {
    return String.join(
        "\n",
        problem,
        scenario.describe(),
        String.join("\n", timeline),
        "logs: " + directory,
        "repeat: " + command());
  }

  private String command() {
    return Stream.of("millrace.command", "parity.settings")
        .filter(key -> System.getProperty(key) != null)
        .map(key -> " -D%s='%s'".formatted(key, System.getProperty(key)))
        .collect(joining("", "mvn verify -Pparity -Dparity.seeds=" + scenario.seed(), ""));
  }

  /// Adds nothing unless both brokers have completed a run.
  void addFirstRunsTo(Counts kafkaTotal, Counts millraceTotal) {
    if (!kafka.isEmpty()) {
      kafkaTotal.addAll(kafka.getFirst());
      millraceTotal.addAll(millrace.getFirst());
    }
  }

  private Counts runKafka(int number) {
    String name = "kafka-" + number;
    File cache =
        directory.resolve("%s-%08x.json".formatted(name, scenario.describe().hashCode())).toFile();
    var json = new ObjectMapper();
    try {
      if (!cache.exists()) {
        Software plain = Software.kafka(ClassArchive.CLASS_PATH);
        Software archived =
            (properties, options, jvmOptions) ->
                ClassArchive.KAFKA.applyTo(plain.command(properties, options, jvmOptions));
        json.writeValue(cache, run(name, archived, ""));
        ClassArchive.KAFKA.create();
      }
      kafka.add(count(name, json.readValue(cache, History.class)));
      return kafka.getLast();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Counts runMillrace(int number) {
    String name = "millrace-" + number;
    String settings = System.getProperty("parity.settings", "").replace(';', '\n');
    millrace.add(count(name, run(name, Software.MILLRACE, settings)));
    ClassArchive.CLIENTS.create();
    return millrace.getLast();
  }

  private History run(String name, Software software, String settings) {
    return ScenarioRun.run(
        scenario,
        software,
        settings,
        directory.resolve(name),
        line -> {
          timeline.add(name + " " + line);
          print(timeline.getLast());
        });
  }

  private Counts count(String name, History history) {
    Counts counts = Counting.count(history, scenario.groups());
    counts.toString().lines().forEach(line -> print(name + " event " + line));
    print(name + " " + counts.totals());
    return counts;
  }

  /// Several seeds print at once.
  private void print(String line) {
    System.out.println("seed " + scenario.seed() + " " + line);
  }
}

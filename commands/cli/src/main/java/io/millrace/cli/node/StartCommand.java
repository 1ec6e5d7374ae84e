package io.millrace.cli.node;

import io.millrace.admin.text.Secrets;
import io.millrace.cli.command.Logging;
import io.millrace.cli.environment.KafkaEnvironment;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.input.NodeProperties;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace start`: a node from a Kafka-style properties file, in the foreground.
@Command(
    name = "start",
    mixinStandardHelpOptions = true,
    description = {
      "Run a node from a Kafka-style properties file, in the foreground, until SIGTERM.",
      "A standalone node formats an empty data directory, unless its data may be on a disk that",
      "is not mounted. Other nodes need --cluster-id, or the first-start.properties of",
      "`millrace cluster init` beside the file."
    })
public final class StartCommand implements Callable<Integer>, PlainStart.Options {

  private final Console console;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "A Kafka server.properties file.")
  @Nullable Path config;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A property; overrides the file. Repeatable.")
  List<String> assignments = new ArrayList<>();

  @Option(
      names = "--check",
      description = "Validate and summarize the configuration without starting.")
  boolean check;

  @Option(
      names = "--from-env",
      arity = "0",
      description = "Apply KAFKA_* variables and CLUSTER_ID, as Kafka's container images do.")
  boolean fromEnvironment;

  @Mixin FormatChoices format = new FormatChoices();

  public StartCommand(Console console) {
    this.console = console;
  }

  @Override
  public boolean accept(String option, String value) {
    switch (option) {
      case "-c", "--config" -> config = Path.of(value);
      case "--set" -> assignments.add(value);
      default -> {
        return format.accept(option, value);
      }
    }
    return true;
  }

  @Override
  public boolean acceptFlag(String option) {
    boolean known = option.equals("--from-env");
    fromEnvironment |= known;
    return known;
  }

  @Override
  public Integer call() {
    if (config == null && assignments.isEmpty() && !fromEnvironment) {
      throw CommandFailure.usage(
          "no configuration: -c FILE is missing",
          "`millrace dev` needs none; else edit a copy of config/server.properties, or use"
              + " --from-env for KAFKA_* variables");
    }
    Logging.forNode(console.err());
    // Not before: SLF4J would look for its provider in every jar, which takes 80 ms.
    Logger log = LoggerFactory.getLogger(StartCommand.class);
    Map<String, String> properties =
        config == null ? new LinkedHashMap<>() : NodeProperties.read(config);
    Path fileWithSecrets = properties.keySet().stream().anyMatch(Secrets::has) ? config : null;
    List<String> advice = applyOverrides(properties);
    advice.addAll(SecretAdvice.on(fileWithSecrets, properties, assignments));
    format.firstStart = config == null ? null : FirstStart.beside(config);
    // A container's own files do not outlast it, and its volumes are mounted before it starts.
    if (format.firstStart == null && !fromEnvironment) {
      format.knownData = new KnownData(FirstStart.stateDirs());
    }
    if (check) {
      advice.forEach(log::warn);
      return ConfigurationCheck.run(console, properties, format);
    }
    return NodeProcess.run(
        console,
        properties,
        format,
        null,
        node -> {
          ContainerMessages.onReady(console, node.view().config());
          Logging.announce(console, "ready on " + NodeProcess.describe(node));
          // By now lines have the form that the properties ask for.
          advice.forEach(log::warn);
        });
  }

  /// Applies the environment, then `--set`.
  ///
  /// @return warnings
  private List<String> applyOverrides(Map<String, String> properties) {
    if (!fromEnvironment) {
      NodeProperties.override(properties, assignments);
      return new ArrayList<>(KafkaEnvironment.unusedWarning(System.getenv()));
    }
    var environment = KafkaEnvironment.read(System.getenv(), properties, Path.of("/"));
    properties.clear();
    properties.putAll(environment.properties());
    NodeProperties.override(properties, assignments);
    format.fillIn(environment, properties);
    return new ArrayList<>(environment.warnings());
  }
}

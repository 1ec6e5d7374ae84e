package io.millrace.cli.node;

import io.millrace.cli.environment.KafkaEnvironment;
import io.millrace.cli.environment.ScramUser;
import io.millrace.config.DeclaredUser;
import io.millrace.server.FormatOptions;
import io.millrace.toolkit.CommandFailure;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// How an empty data directory is formatted on the first start; the words of Kafka's `kafka-storage
/// format`. They do nothing to a directory that is formatted already.
public final class FormatChoices implements PlainStart.Options {
  @Option(
      names = {"-t", "--cluster-id"},
      paramLabel = "ID",
      description = "First start: the cluster id to format with; required with several nodes.")
  @Nullable String clusterId;

  @Option(
      names = {"-f", "--feature"},
      paramLabel = "NAME=LEVEL",
      description = "First start: the level of a feature, e.g. kraft.version=1. Repeatable.")
  List<String> features = new ArrayList<>();

  @Option(
      names = {"-r", "--release-version"},
      paramLabel = "VERSION",
      description = "First start: the metadata version, e.g. 4.3-IV0. Default: the newest.")
  @Nullable String releaseVersion;

  @Option(
      names = {"-I", "--initial-controllers"},
      paramLabel = "ID@HOST:PORT:DIRECTORY,...",
      description = "First start: the voters of a new quorum; use the same value on each.")
  @Nullable String initialControllers;

  @Option(
      names = {"-N", "--no-initial-controllers"},
      description = "First start: join an existing quorum as an observer.")
  boolean noInitialControllers;

  @Option(
      names = {"-S", "--add-scram"},
      paramLabel = "MECHANISM=[name=USER,password-file=FILE]",
      description = "First start: a SCRAM user to create. Repeatable.")
  List<String> users = new ArrayList<>();

  @Nullable FirstStart firstStart;
  @Nullable KnownData knownData;

  private List<ScramUser> environmentUsers = List.of();

  /// Takes from the environment what the command line leaves open.
  void fillIn(KafkaEnvironment environment, Map<String, String> properties) {
    if (clusterId == null) {
      clusterId =
          Optional.ofNullable(environment.clusterId())
              .or(() -> KafkaEnvironment.defaultClusterId(properties))
              .orElse(null);
    }
    if (initialControllers == null && !noInitialControllers) {
      initialControllers = environment.initialControllers();
    }
    environmentUsers = environment.users();
  }

  @Override
  public boolean accept(String option, String value) {
    switch (option) {
      case "-t", "--cluster-id" -> clusterId = value;
      case "-f", "--feature" -> features.add(value);
      case "-r", "--release-version" -> releaseVersion = value;
      case "-I", "--initial-controllers" -> initialControllers = value;
      case "-S", "--add-scram" -> users.add(value);
      default -> {
        return false;
      }
    }
    return true;
  }

  /// Levels by feature name, in the order given.
  Map<String, Short> featureLevels() {
    Map<String, Short> levels = new LinkedHashMap<>();
    for (String feature : features) {
      int equals = feature.indexOf('=');
      try {
        levels.put(feature.substring(0, equals), Short.valueOf(feature.substring(equals + 1)));
      } catch (IndexOutOfBoundsException | NumberFormatException _) {
        throw CommandFailure.usage(
            "--feature " + feature + " is not name=level",
            "for example: --feature kraft.version=1");
      }
    }
    return levels;
  }

  /// The same for the server room.
  ///
  /// @throws CommandFailure if the choices contradict each other
  FormatOptions options() {
    if (noInitialControllers && initialControllers != null) {
      throw CommandFailure.usage(
          "--initial-controllers and --no-initial-controllers exclude each other",
          "name the voters on a new quorum's members; name none on a node that joins");
    }
    List<DeclaredUser> declared = new ArrayList<>();
    for (ScramUser user : environmentUsers) {
      declared.add(FirstUsers.of(user));
    }
    for (String argument : users) {
      declared.add(FirstUsers.of(argument));
    }
    return new FormatOptions(
        clusterId,
        initialControllers,
        noInitialControllers,
        featureLevels(),
        releaseVersion,
        declared);
  }
}

package io.millrace.simulation.operator;

import io.millrace.admin.link.LinkOperations;
import io.millrace.simulation.program.Options;
import io.millrace.simulation.scenario.Words;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/// A changing operation, with the arguments to draw for it.
///
/// @param parameters each with its choices, separated by `|`. The generator replaces `TOPIC`,
///   `GROUP`, `SHARE_GROUP` and `LINK` with names from the program
/// @param weight its relative frequency
public record Command(String name, int weight, Options parameters, Consumer<Call> execution) {

  private static final List<String> LONG_PARAMETERS = List.of("offset", "ms", "rate");

  public static final List<Command> ALL =
      Stream.of(
              ManagementCommands.all(),
              BackupCommands.all(),
              TopicCommands.all(),
              TrashCommands.all(),
              ReviewCommands.all(),
              GroupCommands.all(),
              ClusterCommands.all())
          .flatMap(List::stream)
          .toList();

  static Command of(
      ApiKeys api, int weight, String parameters, Function<Call, ApiMessage> request) {
    return new Command(
        Words.of(api.name()), weight, Options.parse(parameters), call -> call.send(request));
  }

  public static Command named(String name) {
    return ALL.stream()
        .filter(command -> command.name.equals(name))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException("'" + name + "' is neither a fault nor a command"));
  }

  /// @throws IllegalArgumentException if an argument is missing, unknown or malformed
  public void validate(Options arguments) {
    Set<String> keys = new HashSet<>(arguments.values().keySet());
    if (name.equals(LinkOperations.CREATE.name())) {
      keys.remove(ManagementCommands.WORKERS);
    }
    if (!keys.equals(parameters.values().keySet())) {
      throw new IllegalArgumentException("expected arguments such as: " + parameters);
    }
    parameters
        .values()
        .forEach((key, choices) -> {
          String syntax =
              switch (key) {
                case "type" -> choices;
                case "partition", "age-ms" -> "\\d{1,9}";
                case "replicas" -> "\\d{1,9}(,\\d{1,9})*";
                default -> choices.contains("=") ? ".+=.*" : ".+";
              };
          if (!arguments.text(key).matches(syntax)) {
            throw new IllegalArgumentException("expected a value such as " + key + "=" + choices);
          }
          if (choices.matches("[-\\d|]+")) {
            if (LONG_PARAMETERS.contains(key)) {
              arguments.number(key);
            } else {
              arguments.integer(key);
            }
          }
        });
  }
}

package io.millrace.cli.connect;

import io.millrace.admin.plan.Review;
import io.millrace.cli.command.PlanOutput;
import io.millrace.connect.rest.ConnectClient;
import io.millrace.connect.rest.ConnectorStatus;
import io.millrace.connect.worker.ConnectRisks;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.input.NodeProperties;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace connect create`.
@Command(name = "create", description = "Create a connector, and wait until its tasks run.")
final class ConnectCreate extends RestCommand.WithTimeout {
  @Parameters(
      paramLabel = "NAME",
      arity = "0..1",
      description = "The connector (default: the name in the file).")
  @Nullable String name;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "Its configuration, as properties or JSON.")
  @Nullable Path file;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A connector property; overrides the file. Repeatable.")
  List<String> assignments = List.of();

  @Option(
      names = "--replace",
      description = "Replace the configuration if the connector exists, and do not wait.")
  boolean replace;

  ConnectCreate(Console console) {
    super(console);
  }

  @Override
  protected int run() throws IOException, InterruptedException {
    Map<String, String> config = new TreeMap<>(file == null ? Map.of() : ConnectorFile.read(file));
    config.putAll(NodeProperties.parse(assignments)); // A connector may parse units itself.
    String connector = (name == null ? config.getOrDefault("name", "") : name).strip();
    if (connector.isEmpty() || !config.containsKey("connector.class")) {
      throw CommandFailure.usage(
          "a connector needs a name and connector.class", "see millrace connect create --help");
    }
    config.put("name", connector);
    PlanOutput.print(console, Review.of(ConnectRisks.ofConnector(config)));
    ConnectClient connect = connect();
    if (replace) {
      connect.requireAddressable(connector);
      connect.send("PUT", ConnectClient.path(connector) + "/config", config);
      print(
          Json.object("name", connector, "configured", true),
          List.of("Configured " + connector + "."));
      return ExitCode.OK;
    }
    connect.create(connector, config);
    return print(connect.await(connector, ConnectorStatus.RUNNING), false);
  }
}

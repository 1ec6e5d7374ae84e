package io.millrace.cli.cdc;

import io.millrace.admin.api.ApiJson;
import io.millrace.cli.cdc.database.Capture;
import io.millrace.cli.cdc.database.Database;
import io.millrace.cli.cdc.database.DatabaseUrl;
import io.millrace.cli.cdc.database.Finding;
import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.client.DeadlineAdmin;
import io.millrace.cli.client.Failures;
import io.millrace.cli.command.CommandFailure;
import io.millrace.cli.command.Console;
import io.millrace.cli.command.Deadline;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.connect.RestCommand;
import io.millrace.cli.connect.rest.ConnectClient;
import io.millrace.cli.connect.rest.ConnectorStatus;
import io.millrace.cli.connect.worker.BackgroundWorker;
import io.millrace.cli.connect.worker.SecretStore;
import io.millrace.cli.connect.worker.WorkerProperties;
import io.millrace.cli.input.NodeProperties;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.GroupState;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cdc add`.
@Command(
    name = "add",
    description = {
      "Check a database, then capture its tables or its outbox into topics.",
      "Starts a local Connect worker in the background if none is running."
    })
final class CdcAdd extends RestCommand {
  @Parameters(
      paramLabel = "DATABASE",
      description = "postgresql://USER@HOST[:PORT]/DATABASE, or mariadb://...")
  String address = "";

  @Option(
      names = "--tables",
      paramLabel = "TABLE,...",
      description = "Tables, as NAME, SCHEMA.NAME or SCHEMA.*. Repeatable.")
  List<String> tables = List.of();

  @Option(
      names = "--outbox",
      arity = "0..1",
      fallbackValue = "outbox",
      paramLabel = "TABLE",
      description = "Publish the events of an outbox table (default: outbox).")
  @Nullable String outbox;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The connector's name and topic prefix (default: the database's name).")
  @Nullable String name;

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "For new topics (default: the broker's num.partitions).")
  int partitions = -1;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A Debezium property. Repeatable.")
  List<String> assignments = List.of();

  @Option(
      names = {"--check", "--dry-run"},
      description = "Only run the preflight.")
  boolean checkOnly;

  @Mixin StartPosition position = new StartPosition();
  @Mixin DatabaseOptions source = new DatabaseOptions();
  @Mixin ClientOptions client = new ClientOptions();

  CdcAdd(Console console) {
    super(console);
  }

  @Override
  protected int timeoutSeconds() {
    return client.hasTimeout() ? client.timeoutSeconds() : DEFAULT_TIMEOUT_SECONDS;
  }

  @Override
  protected int run() throws IOException, InterruptedException {
    if (tables.isEmpty() == (outbox == null)) {
      throw CommandFailure.usage("give either --tables or --outbox", "see millrace cdc add --help");
    }
    if (partitions < 1 && partitions != -1) {
      throw CommandFailure.usage("--partitions " + partitions, "allowed: 1 or more");
    }
    position.validate();
    DatabaseUrl url = source.withPassword(console, DatabaseUrl.parse(address));
    String connector = connectorName(url);
    try (Database database = source.open(console, url, timeout())) {
      var selected =
          new TableSelector(database.tables()).select(outbox == null ? tables : List.of(outbox));
      var capture = new Capture(connector, selected, outbox != null, position.resume);
      List<Finding> findings = database.preflight(capture);
      findings.forEach(finding -> print(ApiJson.toMap(finding), finding.lines()));
      if (findings.stream().anyMatch(Finding::isError)) {
        throw CommandFailure.failed(
            "the preflight failed, and nothing was changed",
            "apply the fixes as a database administrator, then repeat this command");
      }
      console.note("The preflight of " + url + " passed.");
      if (checkOnly) {
        return ExitCode.OK;
      }
      Map<String, String> config = DebeziumConfig.of(capture, partitions);
      config.putAll(url.connectorProperties());
      config.putAll(database.connectorProperties(capture));
      config.put(DatabaseOptions.PASSWORD, url.password());
      NodeProperties.override(config, assignments);
      if (!capture.outbox() && !DebeziumConfig.captureTruncate(config)) {
        console.note("Compacted topics cannot store TRUNCATE events. Use DELETE on these tables.");
      }
      return report(capture, create(database, capture, config));
    }
  }

  private String connectorName(DatabaseUrl url) {
    String chosen =
        name == null ? url.database().toLowerCase(Locale.ROOT).replaceAll("[^\\w-]", "_") : name;
    // With its prefix, this is the longest name of a replication slot.
    if (!chosen.matches("[a-z0-9][a-z0-9_-]{0,53}")) {
      throw CommandFailure.usage(
          "invalid capture name: " + chosen,
          "--name takes up to 54 lower-case letters, digits, _ and -");
    }
    return chosen;
  }

  private ConnectorStatus create(Database database, Capture capture, Map<String, String> config)
      throws IOException, InterruptedException {
    Map<String, String> secrets = DebeziumConfig.secrets(config);
    if (!isLocal() && !secrets.isEmpty()) {
      throw CommandFailure.usage(
          "the worker would store " + String.join(", ", secrets.keySet()) + " in its config topic",
          "refer to one of its config providers, for example --set 'database.password=${env:DB_PASSWORD}'");
    }
    ConnectClient connect = worker();
    if (connect
        .get("/connectors")
        .valueStream()
        .anyMatch(each -> each.asText().equals(capture.name()))) {
      throw CommandFailure.failed(
          "the connector " + capture.name() + " already exists", "choose another --name");
    }
    DebeziumConfig.connectSchemaHistory(config, workerConnection());
    SecretStore store = directory().secrets(capture.name());
    secrets.keySet().forEach(key -> config.put(key, store.reference(key)));
    Runnable undo = database.prepare(capture);
    if (isLocal()) {
      store.write(secrets);
    }
    try {
      connect.createStopped(capture.name(), config);
      position.apply(console, connect, capture.name());
    } catch (CommandFailure e) {
      // After any other failure, such as a time-out, the connector may exist.
      if (e.exitCode() == ExitCode.USAGE) {
        undo.run();
        if (isLocal()) {
          store.delete();
        }
      }
      throw e;
    }
    connect.send("PUT", ConnectClient.path(capture.name()) + "/resume", null);
    ConnectorStatus status = connect.await(capture.name(), ConnectorStatus.RUNNING);
    if (status.failed()) {
      // The offsets of an earlier capture with this name may refer to a log that is gone.
      Optional.ofNullable(database.lag(config, connect.firstOffset(capture.name())).problem())
          .ifPresent(problem -> console.note("problem: " + problem));
    }
    return status;
  }

  /// A worker that writes to the selected cluster.
  private ConnectClient worker() throws IOException, InterruptedException {
    Map<String, Object> config = client.connect();
    boolean start = isLocal() && directory().running().isEmpty();
    String clusterId;
    try (Admin admin = DeadlineAdmin.create(config)) {
      clusterId = Failures.await("cluster", admin.describeCluster().clusterId());
      if (start
          && Failures.await("groups", admin.listGroups().all()).stream()
              .anyMatch(group ->
                  group.groupId().equals(WorkerProperties.DEFAULT_GROUP)
                      && !group.groupState().equals(Optional.of(GroupState.EMPTY)))) {
        throw CommandFailure.failed(
            "this cluster already has Connect workers", "select one with --url or --dir");
      }
    }
    Deadline.current().lift();
    if (start) {
      BackgroundWorker.start(console, directory(), WorkerProperties.connection(config));
    }
    ConnectClient connect = connect();
    if (!connect.kafkaClusterId().equals(clusterId)) {
      throw CommandFailure.usage(
          "the worker at "
              + connect.url()
              + " belongs to another cluster than "
              + client.bootstrap(),
          "select its cluster with -b, or another worker with --url or --dir");
    }
    return connect;
  }

  private Map<String, String> workerConnection() throws IOException {
    if (!isLocal()) {
      return Map.of("bootstrap.servers", client.bootstrap());
    }
    SecretStore store = directory().kafkaProperties();
    return store.read().keySet().stream().collect(Collectors.toMap(key -> key, store::reference));
  }

  private int report(Capture capture, ConnectorStatus status) {
    List<String> topics =
        capture.outbox()
            ? List.of(capture.name() + ".<aggregatetype>")
            : capture.tables().stream().map(table -> table.topic(capture.name())).toList();
    Map<String, Object> result = status.toJson();
    result.put("topics", topics);
    print(
        result,
        Stream.concat(
                status.lines(false).stream(), topics.stream().map(topic -> "  topic " + topic))
            .toList());
    return status.failed() ? ExitCode.FAILED : ExitCode.OK;
  }
}

package io.millrace.cli.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.admin.api.ApiJson;
import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.connect.RestCommand;
import io.millrace.connect.cdc.Baseline;
import io.millrace.connect.cdc.DebeziumConfig;
import io.millrace.connect.cdc.PluginConfig;
import io.millrace.connect.cdc.Retention;
import io.millrace.connect.cdc.RunningCapture;
import io.millrace.connect.cdc.SchemaCheck;
import io.millrace.connect.cdc.SnapshotRequest;
import io.millrace.connect.cdc.TableSelector;
import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.CaptureSettings;
import io.millrace.connect.cdc.database.Database;
import io.millrace.connect.cdc.database.DatabaseUrl;
import io.millrace.connect.cdc.database.Engine;
import io.millrace.connect.cdc.database.Finding;
import io.millrace.connect.cdc.database.Table;
import io.millrace.connect.rest.ConnectClient;
import io.millrace.connect.rest.ConnectorStatus;
import io.millrace.connect.worker.BackgroundWorker;
import io.millrace.connect.worker.SecretStore;
import io.millrace.connect.worker.WorkerProperties;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.DeadlineAdmin;
import io.millrace.toolkit.client.Failures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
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
      names = {"--check", "--dry-run"},
      description = "Only run the preflight.")
  boolean checkOnly;

  @Mixin ConnectorOptions options = new ConnectorOptions();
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
    options.validate();
    position.validate();
    DatabaseUrl url = source.withPassword(console, DatabaseUrl.parse(address));
    String connector = connectorName(url);
    try (Database database = source.open(console, url, timeout())) {
      var selector = new TableSelector(database.tables());
      var selection =
          new Capture(
              connector,
              selector.select(outbox == null ? tables : List.of(outbox)),
              outbox != null,
              position.resume,
              new CaptureSettings(Map.of()));
      Map<String, String> base = options.baseConfig(url, database, selection);
      base.put(
          SchemaCheck.WHOLE_SCHEMAS,
          selector.wholeSchemas(tables).stream()
              .map(Table::pattern)
              .collect(Collectors.joining(",")));
      Capture capture =
          selection.withConfig(options.complete(base, true, MissingNode.getInstance()));
      List<Finding> findings = new ArrayList<>(database.preflight(capture));
      findings.addAll(CaptureSettings.check(options.overrides().keySet()));
      findings.forEach(finding -> print(ApiJson.toMap(finding), finding.lines()));
      Finding.requireNoErrors(findings);
      console.note("The preflight of " + url + " passed.");
      if (checkOnly) {
        return ExitCode.OK;
      }
      if (!isLocal()) {
        DebeziumConfig.requireNoSecrets(base);
      }
      Map<String, Object> kafka = client.connect();
      try (Admin admin = DeadlineAdmin.create(kafka)) {
        var running = new RunningCapture(worker(admin, kafka), database, capture, admin, kafka);
        return report(running, create(running, url.engine(), base));
      }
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

  private ConnectorStatus create(RunningCapture running, Engine engine, Map<String, String> base)
      throws IOException, InterruptedException {
    ConnectClient connect = running.connect();
    Database database = running.database();
    Capture capture = running.capture();
    Map<String, String> secrets = DebeziumConfig.secrets(base);
    if (connect
        .get("/connectors")
        .valueStream()
        .anyMatch(each -> each.asText().equals(capture.name()))) {
      throw CommandFailure.failed(
          "the connector " + capture.name() + " already exists", "choose another --name");
    }
    DebeziumConfig.connectSchemaHistory(base, workerConnection());
    SecretStore store = directory().secrets(capture.name());
    secrets.keySet().forEach(key -> base.put(key, store.reference(key)));
    boolean plugin = PluginConfig.isAvailable(connect, engine);
    if (!plugin) {
      console.note("warning: on this worker, " + PluginConfig.MISSING);
    }
    if (!capture.outbox()) {
      capture.tables().forEach(table -> Baseline.of(database, capture, table).store(table, base));
    }
    Map<String, String> config = config(running, base, plugin, MissingNode.getInstance());
    JsonNode resumed;
    Runnable undo = database.prepare(capture);
    if (isLocal()) {
      store.write(secrets);
    }
    try {
      connect.createStopped(capture.name(), config);
      resumed = position.apply(console, connect, capture.name());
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
    if (!resumed.isEmpty()) {
      config = config(running, base, plugin, resumed);
      SnapshotRequest.onResume(console, running, config, resumed);
      running.reconfigure(config);
    }
    if ("t".equals(config.get("skipped.operations"))) {
      console.note("These topics get no TRUNCATE events. Use DELETE on their tables.");
    }
    connect.send("PUT", ConnectClient.path(capture.name()) + "/resume", null);
    ConnectorStatus status = connect.awaitRunningTasks(capture.name());
    if (status.failed()) {
      // The offsets of an earlier capture with this name may refer to a log that is gone.
      Optional.ofNullable(database.lag(config, connect.firstOffset(capture.name())).problem())
          .ifPresent(problem -> console.note("problem: " + problem));
    }
    return status;
  }

  private Map<String, String> config(
      RunningCapture running, Map<String, String> base, boolean plugin, JsonNode resumed) {
    Map<String, String> config = options.complete(base, plugin, resumed);
    if (options.hasDefaultRetention() && !running.capture().outbox()) {
      Retention.compactNewTopics(config, running.database(), running.capture());
    }
    return config;
  }

  /// A worker that writes to the selected cluster.
  private ConnectClient worker(Admin admin, Map<String, Object> config)
      throws IOException, InterruptedException {
    boolean start = isLocal() && directory().running().isEmpty();
    Failures.await("cluster", admin.describeCluster().clusterId());
    if (start
        && Failures.await("groups", admin.listGroups().all()).stream()
            .anyMatch(group ->
                group.groupId().equals(WorkerProperties.DEFAULT_GROUP)
                    && !group.groupState().equals(Optional.of(GroupState.EMPTY)))) {
      throw CommandFailure.failed(
          "this cluster already has Connect workers", "select one with --url or --dir");
    }
    Deadline.current().lift();
    if (start) {
      BackgroundWorker.start(console, directory(), WorkerProperties.connection(config));
    }
    ConnectClient connect = connect();
    RunningCapture.requireCluster(connect.kafkaClusterId(), admin);
    return connect;
  }

  private Map<String, String> workerConnection() throws IOException {
    if (!isLocal()) {
      return Map.of("bootstrap.servers", client.bootstrap());
    }
    SecretStore store = directory().kafkaProperties();
    return store.read().keySet().stream().collect(Collectors.toMap(key -> key, store::reference));
  }

  private int report(RunningCapture running, ConnectorStatus status) {
    Capture capture = running.capture();
    List<String> topics =
        capture.outbox()
            ? List.of(capture.name() + ".<aggregatetype>")
            : capture.tables().stream().map(capture::topic).toList();
    Map<String, Object> result = status.toJson();
    result.put("topics", topics);
    if (options.keepForever && !capture.outbox()) {
      topics.forEach(topic -> Retention.keepExistingTopic(running.admin(), topic, false));
    } else if (options.hasDefaultRetention() && !capture.outbox() && !position.resume) {
      removeInheritedLimits(running.admin(), topics);
    }
    List<String> lines = new ArrayList<>(status.lines(false));
    topics.forEach(topic -> lines.add("  topic " + topic));
    Retention.report(() -> Retention.of(running.admin(), capture), result, lines);
    print(result, lines);
    return status.failed() ? ExitCode.FAILED : ExitCode.OK;
  }

  /// The capture already runs, and its user may lack the permission. The report names the limits
  /// that remain.
  private void removeInheritedLimits(Admin admin, List<String> topics) {
    for (String topic : topics) {
      try {
        Retention.keepExistingTopic(admin, topic, true);
      } catch (CommandFailure e) {
        console.note("warning: the retention limits remain: " + e.getMessage());
      }
    }
  }
}

package io.millrace.cli.cdc;

import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.connect.RestCommand;
import io.millrace.connect.cdc.RunningCapture;
import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.Column;
import io.millrace.connect.cdc.database.Database;
import io.millrace.connect.cdc.database.DatabaseUrl;
import io.millrace.connect.cdc.database.Table;
import io.millrace.connect.cdc.verify.TableComparison;
import io.millrace.connect.rest.ConnectClient;
import io.millrace.connect.rest.ConnectorStatus;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.Progress;
import io.millrace.toolkit.client.DeadlineAdmin;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// A command that compares tables with their topics. `--timeout` limits the time without progress.
abstract class ComparingCommand extends RestCommand {
  @Option(
      names = "--max-keys",
      paramLabel = "N",
      description = "List this many keys per table and kind of difference (default: 20).")
  int maxKeys = 20;

  @Option(
      names = "--ignore-columns",
      paramLabel = "COLUMN",
      split = ",",
      description = "Do not compare these, as COLUMN or TABLE.COLUMN.")
  List<String> ignoredColumns = List.of();

  @Mixin DatabaseOptions source = new DatabaseOptions();
  @Mixin ClientOptions client = new ClientOptions();

  /// @return whether the topics match
  interface Action {
    boolean run(RunningCapture running) throws IOException, InterruptedException;
  }

  ComparingCommand(Console console) {
    super(console);
  }

  @Override
  protected final int timeoutSeconds() {
    return client.hasTimeout() ? client.timeoutSeconds() : DEFAULT_TIMEOUT_SECONDS;
  }

  /// The named capture, or else all captures of tables.
  final List<String> captures(@Nullable String name) throws IOException, InterruptedException {
    if (maxKeys < 0) {
      throw CommandFailure.usage("--max-keys " + maxKeys, "allowed: 0 or more");
    }
    Deadline.current()
        .start(
            timeout(),
            () ->
                new CommandFailure(
                    ExitCode.UNREACHABLE,
                    "timed out after " + timeoutSeconds() + " s without progress",
                    "see millrace cdc status; --timeout waits longer"));
    if (name != null) {
      return List.of(name);
    }
    ConnectClient connect = connect();
    List<String> names = new ArrayList<>();
    for (ConnectorStatus status : connect.list()) {
      Map<String, String> config = connect.config(status.name());
      if (DatabaseUrl.ofConnector(config).isPresent()
          && !Capture.of(status.name(), config, List.of()).outbox()) {
        names.add(status.name());
      }
    }
    if (names.isEmpty()) {
      throw CommandFailure.failed(
          "this worker has no capture of tables", "see millrace cdc add --help");
    }
    return names;
  }

  final boolean with(String name, Action action) throws IOException, InterruptedException {
    ConnectClient connect = connect();
    Map<String, String> config = connect.config(name);
    DatabaseUrl url = source.ofConnector(console, config, directory().secrets(name));
    Map<String, Object> kafka = client.connect();
    try (Admin admin = DeadlineAdmin.create(kafka);
        Database database = source.open(console, url, timeout())) {
      RunningCapture.requireCluster(connect.kafkaClusterId(), admin);
      Capture capture = Capture.of(name, config, database.tables());
      capture
          .settings()
          .reshapedBy()
          .ifPresent(key -> {
            throw CommandFailure.usage(
                "the records of "
                    + name
                    + " cannot be compared with rows: "
                    + (capture.outbox() ? "it publishes an outbox" : "it sets " + key),
                "");
          });
      return action.run(new RunningCapture(connect, database, capture, admin, kafka));
    }
  }

  final void catchUp(RunningCapture running) throws InterruptedException {
    try (var _ = Progress.show(console, () -> "waiting for the connector to catch up")) {
      running.awaitCommittedChanges();
    }
  }

  /// Prints the captured tables that no longer exist, and returns whether there is none.
  final boolean verifyTablesExist(Capture capture) {
    for (String table : capture.missingTables()) {
      String problem = "the table does not exist, or this user cannot see it";
      print(
          Json.object("name", capture.name(), "table", table, "matches", false, "problem", problem),
          List.of(table + "  " + problem));
    }
    return capture.missingTables().isEmpty();
  }

  /// Compares one table, and prints the result.
  final TableReport verify(RunningCapture running, Table table)
      throws IOException, InterruptedException {
    Predicate<Column> ignored =
        column ->
            !column.keyPart()
                && Stream.of("", table.name() + ".", table + ".")
                    .anyMatch(prefix -> ignoredColumns.contains(prefix + column.name()));
    TableComparison comparison = running.comparison(table);
    var report =
        new TableReport(
            running.capture(),
            table,
            comparison.unverifiable().stream().filter(ignored.negate()).toList(),
            maxKeys);
    if (comparison.canReadKeys()) {
      try (var _ = Progress.show(console, comparison::progress)) {
        comparison.compare(ignored, report::add);
      }
    }
    print(report.toJson(comparison.rows()), report.lines(comparison.rows()));
    console.flush();
    return report;
  }
}

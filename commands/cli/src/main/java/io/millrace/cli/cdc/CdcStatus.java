package io.millrace.cli.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.api.ApiJson;
import io.millrace.admin.text.ByteCount;
import io.millrace.admin.text.Durations;
import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.connect.RestCommand;
import io.millrace.connect.cdc.DebeziumConfig;
import io.millrace.connect.cdc.PluginConfig;
import io.millrace.connect.cdc.Retention;
import io.millrace.connect.cdc.RunningCapture;
import io.millrace.connect.cdc.SchemaCheck;
import io.millrace.connect.cdc.SnapshotRequest;
import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.Database;
import io.millrace.connect.cdc.database.DatabaseUrl;
import io.millrace.connect.cdc.database.Engine;
import io.millrace.connect.cdc.database.Table;
import io.millrace.connect.cdc.verify.TopicOffsets;
import io.millrace.connect.rest.ConnectClient;
import io.millrace.connect.rest.ConnectorStatus;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.client.DeadlineAdmin;
import io.millrace.toolkit.client.Failures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `millrace cdc status`.
@Command(
    name = "status",
    description = {
      "Show snapshot progress, delay, retained WAL and retention, and repeat the preflight.",
      "Exits with 1 if a task has failed, or the database reports a problem."
    })
final class CdcStatus extends RestCommand {
  @Parameters(paramLabel = "NAME", arity = "0..1", description = "The capture (default: all).")
  @Nullable String name;

  @Mixin DatabaseOptions source = new DatabaseOptions();
  @Mixin ClientOptions client = new ClientOptions();

  /// Both numbers are estimates, and null if unknown.
  record Snapshot(@Nullable Long records, @Nullable Long estimatedRows) {}

  CdcStatus(Console console) {
    super(console);
  }

  @Override
  protected int timeoutSeconds() {
    return client.timeoutSeconds();
  }

  @Override
  protected int run() throws IOException, InterruptedException {
    Deadline.current().lift();
    ConnectClient connect = connect();
    boolean healthy = true;
    for (ConnectorStatus status : name == null ? connect.list() : List.of(connect.status(name))) {
      Map<String, String> config = connect.config(status.name());
      if (name != null || DatabaseUrl.ofConnector(config).isPresent()) {
        healthy &= report(connect, status, config);
      }
    }
    return healthy ? ExitCode.OK : ExitCode.FAILED;
  }

  private boolean report(ConnectClient connect, ConnectorStatus status, Map<String, String> config)
      throws IOException, InterruptedException {
    DatabaseUrl url = source.ofConnector(console, config, directory().secrets(status.name()));
    JsonNode offset = connect.firstOffset(status.name());
    boolean inSnapshot = RunningCapture.isInInitialSnapshot(offset);
    String phase = offset.isEmpty() ? "starting" : inSnapshot ? "snapshot" : "streaming";
    Map<String, Object> result = status.toJson();
    result.putAll(Json.object("database", url, "phase", phase));
    List<String> lines =
        new ArrayList<>(status.failed() ? status.lines(false) : List.of(status.summary()));
    boolean repairing = SnapshotRequest.isPending(config, offset);
    result.put("incremental_snapshot", repairing);
    lines.add("  " + url + "  " + phase + (repairing ? ", with an incremental snapshot" : ""));

    Database.Lag lag;
    SchemaCheck schema = SchemaCheck.NONE;
    Optional<String> restart = Optional.empty();
    try (Database database = source.open(console, url, timeout())) {
      lag = database.lag(config, offset);
      // Other connectors may select their tables in ways that the preflight does not know.
      if (Table.literal(config.getOrDefault(Table.INCLUDE_LIST, "").split(",")[0]).isPresent()) {
        Capture capture = Capture.of(status.name(), config, database.tables());
        schema = SchemaCheck.run(database, capture);
        Map<String, String> local = isLocal() ? directory().kafkaProperties().read() : Map.of();
        String clusterId = connect.kafkaClusterId();
        Retention.report(() -> retention(capture, local, clusterId), result, lines);
        if (lag.problem() == null
            && !capture.settings().hasPlugin()
            && PluginConfig.isAvailable(connect, url.engine())) {
          restart = uncheckedRestart(capture, database.uptime(), local, clusterId);
        }
      }
      if (inSnapshot) {
        var snapshot =
            new Snapshot(records(connect, status.name()), estimatedRows(database, config));
        result.put("snapshot", ApiJson.toMap(snapshot));
        lines.add(
            "  rows copied, estimated: "
                + text(snapshot.records, Long::toString)
                + " of "
                + text(snapshot.estimatedRows, Long::toString));
      }
    } catch (CommandFailure e) {
      lag = Database.Lag.unknown(e.message());
    }
    result.putAll(ApiJson.toMap(lag));
    lines.add(
        "  delay "
            + text(lag.delayMs(), Durations::rounded)
            + "  behind by "
            + text(lag.behindBytes(), ByteCount::text)
            + (url.engine() == Engine.POSTGRESQL
                ? "  retained WAL " + text(lag.retainedWalBytes(), ByteCount::text)
                : ""));
    List<String> problems =
        Stream.concat(
                Stream.concat(Stream.ofNullable(lag.problem()), restart.stream()),
                schema.problems().stream())
            .toList();
    result.put("problem", problems.isEmpty() ? null : String.join("; ", problems));
    result.put("findings", schema.findings().stream().map(ApiJson::toMap).toList());
    problems.forEach(problem -> lines.add("  problem: " + problem));
    schema.findings().forEach(finding -> lines.addAll(finding.lines()));
    print(result, lines);
    return !status.failed() && problems.isEmpty();
  }

  /// Without the plug-in, a restore looks like any other restart once the log has passed the
  /// offset.
  private Optional<String> uncheckedRestart(
      Capture capture, Duration uptime, Map<String, String> local, String clusterId) {
    String topic = DebeziumConfig.heartbeatTopic(capture.name());
    long startMs = System.currentTimeMillis() - uptime.toMillis();
    try {
      if (!withAdmin(
          local, clusterId, admin -> TopicOffsets.hasRecordBefore(admin, topic, startMs))) {
        return Optional.empty();
      }
    } catch (CommandFailure e) {
      console.note("The check for a restart of the database failed: " + e.message());
      return Optional.empty();
    }
    return Optional.of(
        "the database has restarted, and without the plug-in a restore cannot be ruled out: run "
            + (capture.outbox()
                ? ""
                : "millrace cdc snapshot --name "
                    + capture.name()
                    + ", or if there was no restore, ")
            + "cdc remove --keep-slot and cdc add --resume");
  }

  private List<Retention> retention(Capture capture, Map<String, String> local, String clusterId) {
    return capture.outbox()
        ? List.of()
        : withAdmin(local, clusterId, admin -> Retention.of(admin, capture));
  }

  /// @param local the connection properties of a local worker; else empty
  private <T> T withAdmin(Map<String, String> local, String clusterId, Function<Admin, T> action) {
    Map<String, Object> config = local.isEmpty() ? client.connect() : new HashMap<>(local);
    Stream.of("request.timeout.ms", "default.api.timeout.ms")
        .forEach(key -> config.put(key, (int) timeout().toMillis()));
    try (Admin admin = DeadlineAdmin.create(config)) {
      RunningCapture.requireCluster(clusterId, admin);
      return action.apply(admin);
    }
  }

  private static @Nullable Long estimatedRows(Database database, Map<String, String> config) {
    List<String> included = List.of(config.getOrDefault(Table.INCLUDE_LIST, "").split(","));
    var rows =
        database.tables().stream()
            .filter(table -> included.contains(table.pattern()))
            .mapToLong(Table::estimatedRows)
            .summaryStatistics();
    return rows.getCount() == 0 || rows.getMin() < 0 ? null : rows.getSum();
  }

  /// The sum of the end offsets of the connector's topics.
  private @Nullable Long records(ConnectClient connect, String connector)
      throws InterruptedException {
    try (Admin admin = DeadlineAdmin.create(client.connect())) {
      RunningCapture.requireCluster(connect.kafkaClusterId(), admin);
      List<String> topics =
          connect
              .get(ConnectClient.path(connector) + "/topics")
              .path(connector)
              .path("topics")
              .valueStream()
              .map(JsonNode::asText)
              .filter(topic -> !topic.equals(DebeziumConfig.heartbeatTopic(connector)))
              .toList();
      Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
      Failures.await("topics", admin.describeTopics(topics).allTopicNames())
          .forEach((topic, description) ->
              description
                  .partitions()
                  .forEach(each ->
                      ends.put(new TopicPartition(topic, each.partition()), OffsetSpec.latest())));
      return Failures.await("offsets", admin.listOffsets(ends).all()).values().stream()
          .mapToLong(end -> end.offset())
          .sum();
    } catch (CommandFailure e) {
      console.note("The snapshot's progress is unknown: " + e.message());
      return null;
    }
  }

  private static String text(@Nullable Long value, LongFunction<String> format) {
    return value == null ? "unknown" : format.apply(value);
  }
}

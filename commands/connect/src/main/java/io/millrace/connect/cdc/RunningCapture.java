package io.millrace.connect.cdc;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.admin.text.ShellWords;
import io.millrace.cli.cdc.plugin.CaptureKeys;
import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.Database;
import io.millrace.connect.cdc.database.Table;
import io.millrace.connect.cdc.verify.TableComparison;
import io.millrace.connect.cdc.verify.TopicOffsets;
import io.millrace.connect.rest.ConnectClient;
import io.millrace.connect.rest.ConnectorStatus;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.client.Failures;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;

/// An existing capture, with connections to its worker, its database and its cluster.
public record RunningCapture(
    ConnectClient connect,
    Database database,
    Capture capture,
    Admin admin,
    Map<String, Object> client) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  public static boolean isInInitialSnapshot(JsonNode offset) {
    return offset.has("snapshot")
        && !offset.path("snapshot_completed").asBoolean()
        && !offset.path("snapshot").asText().equals("INCREMENTAL");
  }

  /// Fails unless the worker writes to the cluster of `admin`.
  public static void requireCluster(String workerClusterId, Admin admin) {
    if (!workerClusterId.equals(Failures.await("cluster", admin.describeCluster().clusterId()))) {
      throw CommandFailure.usage(
          "the worker belongs to another cluster",
          "select its cluster with -b, or another worker with --url or --dir");
    }
  }

  public TableComparison comparison(Table table) {
    return new TableComparison(
        new TableComparison.Sources(database, capture, admin, client, this::awaitCommittedChanges),
        table);
  }

  /// Waits until the topics have all changes that are committed now.
  public void awaitCommittedChanges() throws InterruptedException {
    requireRunning();
    database
        .divergence(connect.firstOffset(capture.name()))
        .ifPresent(reason -> {
          throw CommandFailure.failed(
              reason,
              "if the worker and this command reach the same server, "
                  + CaptureKeys.repair(capture.name()));
        });
    Predicate<JsonNode> reached = database.logEnd();
    await(
        offset -> !offset.isEmpty() && !isInInitialSnapshot(offset) && reached.test(offset),
        database::position);
  }

  /// Waits for the incremental snapshot that `config` requests, if any.
  public void awaitSnapshot(Map<String, String> config, Runnable onPoll)
      throws InterruptedException {
    await(
        offset -> {
          onPoll.run();
          return !SnapshotRequest.isPending(config, offset);
        },
        offset ->
            offset.path(CaptureKeys.PENDING_TABLES).asText()
                + offset.path("incremental_snapshot_primary_key").asText());
  }

  /// The command's deadline ends the wait if `progress` stops changing.
  private void await(Predicate<JsonNode> condition, Function<JsonNode, Object> progress)
      throws InterruptedException {
    Object previous = "";
    while (true) {
      requireRunning();
      JsonNode offset = connect.firstOffset(capture.name());
      if (condition.test(offset)) {
        return;
      }
      // The offset does not change during the first snapshot.
      Object current =
          isInInitialSnapshot(offset) ? records(capture.tables()) : progress.apply(offset);
      if (!current.equals(previous)) {
        Deadline.current().renew();
      }
      previous = current;
      Thread.sleep(POLL_INTERVAL);
    }
  }

  /// The sum of the end offsets.
  public long records(List<Table> tables) {
    return tables.stream()
        .flatMap(table ->
            TopicOffsets.of(admin, capture.topic(table), OffsetSpec.latest()).values().stream())
        .mapToLong(Long::longValue)
        .sum();
  }

  private void requireRunning() throws InterruptedException {
    ConnectorStatus status = connect.status(capture.name());
    if (status.failed()) {
      throw CommandFailure.failed(
          String.join("\n", status.lines(false)), "see millrace cdc status");
    }
    if (Set.of(ConnectorStatus.PAUSED, ConnectorStatus.STOPPED).contains(status.state())) {
      throw CommandFailure.failed(
          capture.name() + " is " + status.state(),
          "millrace connect resume " + ShellWords.word(capture.name()));
    }
  }

  /// Restarts the task, which continues from its offset.
  public void reconfigure(Map<String, String> config) throws InterruptedException {
    connect.send("PUT", ConnectClient.path(capture.name()) + "/config", config);
    Deadline.current().renew();
  }
}

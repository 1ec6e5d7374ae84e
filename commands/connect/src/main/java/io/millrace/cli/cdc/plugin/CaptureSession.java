package io.millrace.cli.cdc.plugin;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Timer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.source.SourceRecord;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.jspecify.annotations.Nullable;

/// One run of Debezium's task, from a checked offset until the connection is lost. A lost
/// connection is thrown as a [RetriableException].
final class CaptureSession implements AutoCloseable {
  private static final long PROBE_INTERVAL_MS = 5_000;
  private static final long COMMIT_INTERVAL_MS = 1_000;
  private static final int MAX_POLLS_BETWEEN_TABLES = 10;

  /// Java's serialization of null, in hexadecimal.
  private static final String NO_KEY = "aced000570";

  private final Map<String, String> config;
  private final SourceLog log;
  private final SourceTask delegate;
  private final Heartbeats heartbeats;
  private final Timer probe = Time.SYSTEM.timer(0);
  private final Timer commit = Time.SYSTEM.timer(0);
  private final Timer silence = Time.SYSTEM.timer(Long.MAX_VALUE);
  private Map<String, ?> lastOffset = Map.of();
  private @Nullable String problem;
  private boolean started;
  private int pollsBetweenTables;

  private CaptureSession(Map<String, String> config) throws SQLException {
    String task = config.getOrDefault(CaptureConnector.DELEGATE_TASK, "");
    this.config = config;
    this.heartbeats = new Heartbeats(config);
    this.delegate = CaptureConnector.instantiate(task, SourceTask.class);
    this.log = task.contains("postgresql") ? new PostgresLog(config) : new MariaDbLog(config);
  }

  static CaptureSession open(Map<String, String> config, SourceTaskContext context) {
    try {
      var session = new CaptureSession(config);
      try {
        session.start(context);
        return session;
      } catch (SQLException | RuntimeException e) {
        try (session) {
          throw session.classify(e);
        }
      }
    } catch (SQLException e) {
      // Class 28 is a failed authentication.
      throw String.valueOf(e.getSQLState()).startsWith("28")
          ? new ConnectException(e)
          : new RetriableException(e);
    }
  }

  private void start(SourceTaskContext context) throws SQLException {
    Map<String, Object> stored = context.offsetStorageReader().offset(heartbeats.partition());
    Optional<String> divergence =
        log.resume(stored == null || isInInitialSnapshot(stored) ? Map.of() : stored);
    if (divergence.isPresent()) {
      throw new ConnectException(
          divergence.get()
              + ", so the topics may differ from the tables: "
              + CaptureKeys.repair(config.getOrDefault("name", "NAME")));
    }
    delegate.initialize(new SnapshotRequestContext(context, config));
    // The converter gets all properties with its name as their prefix, which includes the format.
    Map<String, String> extended = new HashMap<>(config);
    extended.merge("converters", "millrace", (others, own) -> others + "," + own);
    log.converter().forEach((key, value) -> extended.put("millrace." + key, value));
    started = true;
    delegate.start(extended);
  }

  static boolean isInInitialSnapshot(Map<String, ?> offset) {
    return "INITIAL".equals(offset.get("snapshot"))
        && !Boolean.TRUE.equals(offset.get("snapshot_completed"));
  }

  List<SourceRecord> poll() throws InterruptedException {
    try {
      List<SourceRecord> polled = delegate.poll();
      probe.update();
      boolean due = probe.isExpired();
      // If the checked connection is still open after Debezium's first records, the server was not
      // replaced between the check and Debezium's connection.
      if (due || (lastOffset.isEmpty() && !polled.isEmpty())) {
        problem = log.probe().orElse(null);
        probe.updateAndReset(PROBE_INTERVAL_MS);
      }
      List<SourceRecord> records = new ArrayList<>(polled.size() + 1);
      polled.forEach(record -> records.add(annotate(record)));
      boolean inSnapshot = isInInitialSnapshot(lastOffset);
      silence.update();
      if (!polled.isEmpty()) {
        silence.reset(inSnapshot ? Long.MAX_VALUE : heartbeats.maxSilenceMs());
        requireSnapshotProgress();
      } else if (silence.isExpired() && !lastOffset.containsKey(CaptureKeys.PENDING_TABLES)) {
        throw new RetriableException("the database sends no heartbeats");
      }
      // Debezium has no heartbeats while it copies rows.
      if (due && (inSnapshot || lastOffset.containsKey(CaptureKeys.PENDING_TABLES))) {
        records.add(heartbeats.create(lastOffset, problem));
      }
      return records;
    } catch (SQLException | RuntimeException e) {
      throw classify(e);
    }
  }

  /// After some errors, Debezium skips a table, and starts the next one only when it is restarted.
  private void requireSnapshotProgress() {
    boolean betweenTables =
        lastOffset.containsKey(CaptureKeys.PENDING_TABLES)
            && NO_KEY.equals(lastOffset.get("incremental_snapshot_maximum_key"));
    pollsBetweenTables = betweenTables ? pollsBetweenTables + 1 : 0;
    if (pollsBetweenTables > MAX_POLLS_BETWEEN_TABLES) {
      throw new RetriableException("the incremental snapshot has stopped after an error");
    }
  }

  private SourceRecord annotate(SourceRecord record) {
    Map<String, Object> offset = new HashMap<>(record.sourceOffset());
    boolean heartbeat = record.topic().equals(heartbeats.topic());
    log.annotate(offset, heartbeat);
    offset.put(
        CaptureKeys.FORMAT, config.getOrDefault(CaptureKeys.FORMAT, CaptureKeys.FORMAT_DEBEZIUM));
    offset.put(CaptureKeys.SNAPSHOT_ID, config.getOrDefault(CaptureKeys.SNAPSHOT_ID, ""));
    lastOffset = offset;
    var annotated =
        new SourceRecord(
            record.sourcePartition(),
            offset,
            record.topic(),
            record.kafkaPartition(),
            record.keySchema(),
            record.key(),
            record.valueSchema(),
            record.value(),
            record.timestamp(),
            record.headers());
    return heartbeat ? Heartbeats.withProblem(annotated, problem) : annotated;
  }

  private RuntimeException classify(Exception failure) {
    if (!log.isConnected() || (failure instanceof SQLException e && SourceLog.isTransient(e))) {
      return new RetriableException(failure);
    }
    return failure instanceof RuntimeException unchecked
        ? unchecked
        : new ConnectException(failure);
  }

  /// After each call, Debezium reads the offsets topic before it returns more PostgreSQL changes.
  /// With a call per transaction, that would delay each of them.
  synchronized void commit() throws InterruptedException {
    commit.update();
    if (commit.isExpired()) {
      commit.reset(COMMIT_INTERVAL_MS);
      delegate.commit();
    }
  }

  @Override
  public void close() {
    if (started) {
      Utils.closeQuietly(delegate::stop, "Debezium's task");
    }
    Utils.closeQuietly(log, "database connection");
  }
}

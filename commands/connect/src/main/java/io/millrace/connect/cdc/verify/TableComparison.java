package io.millrace.connect.cdc.verify;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.connect.cdc.database.Capture;
import io.millrace.connect.cdc.database.Column;
import io.millrace.connect.cdc.database.Database;
import io.millrace.connect.cdc.database.Table;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Deadline;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// Compares one table with the rows that a new consumer of its topic would have.
///
/// 1. Read the topic to its end. The next step sees all these changes.
/// 2. Scan the table in one statement, which is one consistent snapshot.
/// 3. Wait until the connector has published everything that the scan has seen, and read on.
///
/// [RowHistory] then decides each key. Neither the database's writers nor the connector wait.
public final class TableComparison {
  private static final long MAX_HEAP_BYTES = 16 << 20;
  private static final int MAX_ATTEMPTS = 3;
  private static final int ROWS_PER_RENEWAL = 64;

  /// Waits until the topics have all changes that are committed now.
  public interface Barrier {
    void await() throws IOException, InterruptedException;
  }

  /// The two sides of a comparison.
  public record Sources(
      Database database,
      Capture capture,
      Admin admin,
      Map<String, Object> client,
      Barrier barrier) {}

  private final Sources sources;
  private final Table table;
  private final List<Column> columns;
  private final Map<Integer, Long> truncatedAt = new HashMap<>();
  private final AtomicLong done = new AtomicLong();
  private volatile String step = "starting";
  private Map<TopicPartition, Long> ends = Map.of();
  private long rows;

  public TableComparison(Sources sources, Table table) {
    this.sources = sources;
    this.table = table;
    this.columns = sources.database.columns(table, sources.capture.settings());
  }

  /// Thread-safe.
  public String progress() {
    return table + ": " + step.formatted(done.get());
  }

  public long rows() {
    return rows;
  }

  /// The captured columns that are not on the allow-list, and therefore not compared.
  public List<Column> unverifiable() {
    return columns.stream()
        .filter(column -> column.reader() == null && (column.keyPart() || isCaptured(column)))
        .toList();
  }

  public boolean canReadKeys() {
    return unverifiable().stream().noneMatch(Column::keyPart);
  }

  private boolean isCaptured(Column column) {
    return sources.capture.settings().includes(table, column);
  }

  /// Publishes a delete for each key that only the topic has, and returns their number.
  ///
  /// @return empty if rows are missing too. Nothing is deleted then, because an extra key may be
  ///   that of such a row, in a form that this comparison does not expect
  public OptionalLong deleteExtraKeys() throws IOException, InterruptedException {
    Set<Difference.Kind> found = EnumSet.noneOf(Difference.Kind.class);
    try (var deletes = new DeleteWriter(sources, table, () -> ends)) {
      compare(
          _ -> true,
          List.of(
              difference -> found.add(difference.kind()),
              difference -> {
                if (difference.kind() == Difference.Kind.EXTRA
                    && !found.contains(Difference.Kind.MISSING)) {
                  deletes.add(difference);
                }
              }));
      return found.contains(Difference.Kind.MISSING)
          ? OptionalLong.empty()
          : OptionalLong.of(deletes.finish());
    }
  }

  /// Requires [#canReadKeys].
  public void compare(Predicate<Column> ignored, Consumer<Difference> differences)
      throws IOException, InterruptedException {
    compare(ignored, List.of(differences));
  }

  /// @param passes each gets all differences before the next one starts
  private void compare(Predicate<Column> ignored, List<Consumer<Difference>> passes)
      throws IOException, InterruptedException {
    var format =
        new RowFormat(
            columns.stream().filter(Column::keyPart).toList(),
            columns.stream()
                .filter(column ->
                    column.reader() != null && isCaptured(column) && !ignored.test(column))
                .toList(),
            sources
                .capture
                .settings()
                .config()
                .getOrDefault("unavailable.value.placeholder", "__debezium_unavailable_value"));
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      try (var versions = new VersionFiles(MAX_HEAP_BYTES)) {
        if (collect(format, versions)) {
          for (Consumer<Difference> pass : passes) {
            begin("%d versions compared");
            versions.group(
                version -> {
                  advance();
                  return version.offset() >= truncatedAt.getOrDefault(version.partition(), -1L);
                },
                format::newHistory,
                history -> history.difference().ifPresent(pass));
          }
          return;
        }
      }
    }
    throw CommandFailure.failed(
        table + " was truncated during each of " + MAX_ATTEMPTS + " comparisons",
        "repeat this command");
  }

  /// @return false if the table was truncated meanwhile
  private boolean collect(RowFormat format, VersionFiles versions)
      throws IOException, InterruptedException {
    try (var topic =
        new TopicReader(
            sources.admin,
            sources.client,
            sources.capture.topic(table),
            IsolationLevel.READ_COMMITTED,
            Map.of())) {
      read(topic, Version.Origin.BEFORE_SCAN, format, versions);
      Map<Integer, Long> truncatedBefore = Map.copyOf(truncatedAt);
      sources.database.awaitVisibleCommits();
      begin(
          "%d rows read" + (table.estimatedRows() > 0 ? " of about " + table.estimatedRows() : ""));
      sources.database.scan(
          table,
          format.expressions(),
          row -> {
            versions.add(format.ofTable(row));
            advance();
          });
      rows = done.get();
      begin("waiting for the connector");
      sources.barrier.await();
      read(topic, Version.Origin.DURING_SCAN, format, versions);
      ends = topic.positions();
      if (!columns.equals(sources.database.columns(table, sources.capture.settings()))) {
        throw CommandFailure.failed(
            "the columns of " + table + " changed during the comparison", "repeat this command");
      }
      return truncatedAt.equals(truncatedBefore);
    }
  }

  private void read(
      TopicReader topic, Version.Origin origin, RowFormat format, VersionFiles versions)
      throws IOException {
    begin("%d records read");
    topic.readToEnd(record -> {
      JsonNode change = RowFormat.parse(record.value());
      if (change.path("op").asText().equals("t")) {
        truncatedAt.put(record.partition(), record.offset());
      } else {
        for (Version version : format.ofRecord(origin, record, change)) {
          versions.add(version);
        }
      }
      advance();
    });
  }

  private void begin(String description) {
    done.set(0);
    step = description;
    Deadline.current().renew();
  }

  private void advance() {
    if (done.incrementAndGet() % ROWS_PER_RENEWAL == 0) {
      Deadline.current().renew();
    }
  }
}

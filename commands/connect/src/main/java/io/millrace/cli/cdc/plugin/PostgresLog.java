package io.millrace.cli.cdc.plugin;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.RetriableException;

/// PostgreSQL's WAL. A server that was restored from a disk snapshot keeps its identity and its
/// slot, and may have written past the offset again. So the last commit that the connector has read
/// must be either confirmed in the slot, or still in the WAL with its original time.
final class PostgresLog extends SourceLog {
  // Debezium's own fields can move backwards, so these hold their maxima.
  private static final String COMMIT_LSN = "millrace.commit.lsn";
  private static final String COMMIT_TIME = "millrace.commit.micros";

  /// Concurrent transactions do not commit in the order of their timestamps.
  private static final long TIME_MARGIN_MICROS = 1_000_000;

  /// The position can be that of a logical message, whose commit follows later.
  private static final List<Long> LOOKAHEAD_BYTES = List.of(1L << 16, 1L << 28);

  private static final long POSTGRES_EPOCH_MICROS = 946_684_800_000_000L;
  private static final Duration DECODING_TIMEOUT = Duration.ofHours(1);

  private final Map<String, String> config;
  private final String slot;
  private final String publication;
  private final List<Pattern> tables;
  private String server = "";
  private long commitLsn;
  private long commitMicros;

  PostgresLog(Map<String, String> config) throws SQLException {
    super(
        "org.postgresql.Driver",
        "jdbc:postgresql://"
            + address(config)
            + "/"
            + URLEncoder.encode(config.getOrDefault("database.dbname", ""), StandardCharsets.UTF_8),
        Map.of("socketTimeout", String.valueOf(TIMEOUT_SECONDS)),
        config);
    this.config = config;
    this.slot = config.getOrDefault("slot.name", "debezium");
    this.publication = config.getOrDefault("publication.name", "dbz_publication");
    // Only the patterns that `cdc add` writes stand for exactly one table.
    this.tables =
        Stream.of(config.getOrDefault("table.include.list", "").split(","))
            .filter(pattern -> pattern.startsWith("(?-i)"))
            .map(Pattern::compile)
            .toList();
  }

  @Override
  Optional<String> resume(Map<String, Object> offset) throws SQLException {
    if (holds("pg_is_in_recovery()")) {
      throw new RetriableException("the database is a standby");
    }
    server = column(CaptureKeys.POSTGRES_SERVER_QUERY).getFirst();
    if (offset.isEmpty()) {
      return Optional.empty();
    }
    if (!server.equals(offset.getOrDefault(CaptureKeys.SERVER, server))) {
      return Optional.of(
          "the database was replaced or promoted (it was "
              + offset.get(CaptureKeys.SERVER)
              + "; it is "
              + server
              + ")");
    }
    List<String> slots =
        column(
            "SELECT confirmed_flush_lsn - '0/0' FROM pg_replication_slots WHERE slot_name = ? AND wal_status <> 'lost'",
            slot);
    if (slots.isEmpty()) {
      return Optional.of("the slot " + slot + " is missing or has lost WAL");
    }
    commitLsn = number(offset, COMMIT_LSN);
    commitMicros = number(offset, COMMIT_TIME);
    long confirmed = Long.parseLong(slots.getFirst());
    long read = Math.max(commitLsn, number(offset, "lsn"));
    if (holds("pg_current_wal_insert_lsn() - '0/0' < ?", read)
        || (confirmed < commitLsn && !hasLastCommit())) {
      return Optional.of("the database was restored to an earlier state");
    }
    if (commitLsn > 0 && confirmed > read && !config.containsKey("lsn.flush.mode")) {
      return Optional.of("the slot " + slot + " is ahead of the connector's offset");
    }
    return Optional.empty();
  }

  /// A Commit message of pgoutput starts with `C`, and has its timestamp after 18 bytes.
  private boolean hasLastCommit() throws SQLException {
    String options =
        holds("current_setting('server_version_num')::int >= 140000") ? ", 'messages', 'true'" : "";
    String query =
        """
        EXISTS (
          SELECT FROM pg_logical_slot_peek_binary_changes(?::name, ?::pg_lsn, NULL, 'proto_version', '1', 'publication_names', ?%s)
          GROUP BY xid::text
          HAVING bool_or(lsn = ?::pg_lsn) AND NOT bool_or(get_byte(data, 0) = ascii('C') AND substr(data, 19, 8) > int8send(?)))
        """
            .formatted(options);
    long latest = commitMicros + TIME_MARGIN_MICROS - POSTGRES_EPOCH_MICROS;
    limitQueries(DECODING_TIMEOUT);
    boolean found = false;
    for (long bytes : LOOKAHEAD_BYTES) {
      found =
          found || holds(query, slot, lsn(commitLsn + bytes), publication, lsn(commitLsn), latest);
    }
    limitQueries(Duration.ofSeconds(TIMEOUT_SECONDS));
    return found;
  }

  private static String lsn(long position) {
    return "%X/%X".formatted(position >>> Integer.SIZE, (int) position);
  }

  private boolean holds(String condition, Object... parameters) throws SQLException {
    return !column("SELECT 1 WHERE " + condition, parameters).isEmpty();
  }

  @Override
  Map<String, String> converter() throws SQLException {
    return Map.of(
        "type",
        PostgresArrays.class.getName(),
        "oids",
        String.join(",", column(PostgresArrays.TYPES)));
  }

  @Override
  void annotate(Map<String, Object> offset, boolean heartbeat) {
    commitLsn = Math.max(commitLsn, number(offset, "lsn_commit"));
    commitMicros = Math.max(commitMicros, number(offset, "ts_usec"));
    offset.put(CaptureKeys.SERVER, server);
    offset.put(COMMIT_LSN, commitLsn);
    offset.put(COMMIT_TIME, commitMicros);
  }

  @Override
  Optional<String> probe() throws SQLException {
    if (holds(
        "EXISTS (SELECT FROM pg_publication WHERE pubname = ? AND NOT (pubinsert AND pubupdate AND pubdelete))",
        publication)) {
      return Optional.of("its publication omits some types of changes");
    }
    List<String> published =
        column(
            "SELECT schemaname || '.' || tablename FROM pg_publication_tables WHERE pubname = ?",
            publication);
    return tables.stream().allMatch(table -> published.stream().anyMatch(table.asMatchPredicate()))
        ? Optional.empty()
        : Optional.of("one of its tables is no longer published");
  }
}

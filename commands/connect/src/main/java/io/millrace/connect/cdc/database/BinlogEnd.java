package io.millrace.connect.cdc.database;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.toolkit.CommandFailure;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.Timer;

/// Tests whether a connector has read the binary log up to its end at the time of construction.
///
/// Debezium's offset stays at the start of a statement without a commit event, such as DDL. So an
/// offset also counts if it has not moved for a while, and no later transaction follows it.
final class BinlogEnd implements Predicate<JsonNode> {
  private static final long SETTLE_MS = 2_000;
  private static final int PAGE_EVENTS = 1_000;
  private static final Comparator<String> FILE_ORDER =
      Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder());

  private final Sql sql;
  private final String file;
  private final long end;
  private final Timer settled = Time.SYSTEM.timer(SETTLE_MS);
  private String previous = "";

  BinlogEnd(Sql sql) {
    Sql.Row status =
        sql.rows("SHOW MASTER STATUS").stream()
            .findFirst()
            .orElseThrow(() ->
                CommandFailure.failed("the binary log is disabled", "see millrace cdc status"));
    this.sql = sql;
    this.file = status.text(0);
    this.end = status.number(1);
  }

  static String position(JsonNode offset) {
    return Stream.of("file", "pos", "event", "row").map(offset::path).toList().toString();
  }

  @Override
  public boolean test(JsonNode offset) {
    int order = FILE_ORDER.compare(offset.path("file").asText(), file);
    long start = offset.path("pos").asLong();
    if (order != 0 || start >= end) {
      return order >= 0;
    }
    settled.update();
    if (!position(offset).equals(previous)) {
      previous = position(offset);
      settled.reset(SETTLE_MS);
    }
    return settled.isExpired() && isLastTransaction(start);
  }

  private boolean isLastTransaction(long start) {
    for (long next = start; next < end; ) {
      List<Sql.Row> events =
          sql.rows(
              "SHOW BINLOG EVENTS IN "
                  + Table.quote(file, "'")
                  + " FROM "
                  + next
                  + " LIMIT "
                  + PAGE_EVENTS);
      if (events.isEmpty()
          || events.stream()
              .anyMatch(event ->
                  event.text(2).equals("Gtid")
                      && event.number(1) > start
                      && event.number(1) < end)) {
        return false;
      }
      next = events.getLast().number(4);
    }
    return true;
  }
}

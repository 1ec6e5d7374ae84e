package io.millrace.console.records;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.TopicReader;
import io.millrace.admin.records.search.Cursor;
import io.millrace.admin.records.search.LiveTail;
import io.millrace.admin.records.search.Places;
import io.millrace.admin.records.search.Query;
import io.millrace.admin.records.search.QueryParser;
import io.millrace.admin.records.search.Search;
import io.millrace.admin.records.search.SearchSlots;
import io.millrace.admin.records.view.RecordRow;
import io.millrace.admin.records.view.TopicView;
import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import java.io.IOException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/// `GET messages`: the newest records, a search, or a live tail.
final class MessagesCall implements CallHandler {

  private static final int FEW = 50;
  private static final int MOST = 500;

  /// Then the page asks again, with the cursor.
  private static final long MOST_NANOS = 60_000_000_000L;

  private final Reading reading;
  private final SearchSlots searches = new SearchSlots(1, 4);

  /// They take next to nothing, and may stay open in several tabs.
  private final SearchSlots tails = new SearchSlots(4, 16);

  MessagesCall(Reading reading) {
    this.reading = reading;
  }

  @Override
  public void handle(Call call) throws CallFailure, IOException, InterruptedException {
    String topic = Reading.topic(call);
    TopicView view = reading.view(call, topic);
    Query query = QueryParser.parse(call.parameter("q"));
    KafkaPrincipal user = call.visitor().principal();
    String cursor = call.parameter("cursor");
    Cursor from = cursor == null ? null : Cursor.parse(cursor);
    if ("1".equals(call.parameter("follow"))) {
      try (SearchSlots.Slot slot = tails.take(user);
          TopicReader reader = reading.open(topic);
          Call.Lines lines = call.stream()) {
        new LiveTail(reader, view, query, new Told(lines))
            .run(from, () -> lines.isOpen() && slot.isWanted());
        lines.line(Map.of("end", Map.of("reason", "replaced")));
      }
      return;
    }
    int limit = (int) Parameters.number(call, "limit", FEW, MOST);

    try (SearchSlots.Slot slot = searches.take(user);
        TopicReader reader = reading.open(topic)) {
      Places places = Places.of(reader, query, Parameters.bounds(call, reader), from);
      try (Call.Lines lines = call.stream()) {
        var search = new Search(reader, view, query, places, limit, new Told(lines));
        long untilNanos = System.nanoTime() + MOST_NANOS;
        BooleanSupplier goesOn =
            () -> lines.isOpen() && slot.isWanted() && System.nanoTime() < untilNanos;
        Search.End end = search.run(goesOn);
        lines.line(Map.of("end", end(end, search, reader)));
      }
    }
  }

  private static Map<String, Object> end(Search.End end, Search search, TopicReader reader) {
    Map<String, Object> last = new HashMap<>();
    last.put("reason", end.name().toLowerCase(Locale.ROOT));
    if (end != Search.End.END) {
      last.put("cursor", search.cursor().toString());
    }
    if (reader.unreadable() > 0) {
      last.put("unreadable", reader.unreadable());
    }
    if (search.truncated() > 0) {
      last.put("truncated", search.truncated());
    }
    return last;
  }

  /// Findings as lines.
  private static final class Told implements LiveTail.Listener {
    private final Call.Lines lines;
    private boolean following;

    Told(Call.Lines lines) {
      this.lines = lines;
    }

    @Override
    public void skipped(long count) throws IOException {
      lines.line(Map.of("skipped", count));
    }

    @Override
    public void position(Cursor cursor) throws IOException {
      if (!following) {
        following = true;
        lines.line(Map.of("following", true));
      }
      lines.line(Map.of("position", cursor.toString()));
    }

    @Override
    public void found(RecordRow row) throws IOException {
      lines.line(Map.of("record", row));
    }

    @Override
    public void progress(long searched, long total, long found) throws IOException {
      lines.line(Map.of("progress", Map.of("searched", searched, "total", total, "found", found)));
    }
  }
}

package io.millrace.console.records;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.Reach;
import io.millrace.admin.records.read.TopicReader;
import io.millrace.admin.records.search.Places;
import io.millrace.admin.records.search.Query;
import io.millrace.admin.records.search.QueryParser;
import io.millrace.admin.records.search.SearchSlots;
import io.millrace.admin.records.view.TopicView;
import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import io.millrace.console.records.export.CsvTable;
import io.millrace.console.records.export.JsonLines;
import io.millrace.console.records.export.RecordFile;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `GET messages/export`: all records that a search finds, whole, in order of partition and offset.
final class ExportCall implements CallHandler {

  /// Between two looks whether the browser is still there.
  private static final long STEP = 20_000;

  private static final Logger LOG = LoggerFactory.getLogger(ExportCall.class);

  private final Reading reading;
  private final SearchSlots exports = new SearchSlots(2, 4);

  ExportCall(Reading reading) {
    this.reading = reading;
  }

  @Override
  public void handle(Call call) throws CallFailure, IOException, InterruptedException {
    String topic = Reading.topic(call);
    TopicView view = reading.view(call, topic);
    Query query = QueryParser.parse(call.parameter("q"));
    boolean csv = "csv".equals(call.parameter("form"));
    try (SearchSlots.Slot _ = exports.take(call.visitor().principal());
        TopicReader reader = reading.open(topic)) {
      List<TopicReader.Range> ranges =
          Places.of(reader, query, Parameters.bounds(call, reader), null).ranges(topic);
      try (OutputStream out =
          call.download(
              topic + (csv ? ".csv" : ".jsonl"),
              csv ? "text/csv; charset=utf-8" : "application/x-ndjson")) {
        RecordFile file = csv ? new CsvTable(view, out) : new JsonLines(view, out);
        for (TopicReader.Range range : ranges) {
          write(reader, range, query, view, file, out);
        }
        file.finish();
      } catch (CallFailure e) {
        // A browser learns only that its download has failed.
        LOG.warn("The export of {} was aborted: {}", topic, e.getMessage());
        throw e;
      }
    }
  }

  private static void write(
      TopicReader reader,
      TopicReader.Range range,
      Query query,
      TopicView view,
      RecordFile file,
      OutputStream out)
      throws CallFailure, IOException, InterruptedException {
    for (long from = range.from(); from < range.until(); from += STEP) {
      var step =
          new TopicReader.Range(range.partition(), from, Math.min(range.until(), from + STEP));
      reader.readWhole(
          step,
          Reach.WHOLE,
          record -> {
            if (!record.aborted() && query.matches(record, view)) {
              file.accept(record);
            }
          });
      out.flush();
    }
  }
}

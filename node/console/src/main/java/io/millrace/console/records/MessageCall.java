package io.millrace.console.records;

import io.millrace.admin.client.CallFailure;
import io.millrace.admin.records.read.Reach;
import io.millrace.admin.records.read.TopicReader;
import io.millrace.admin.records.view.RecordDraft;
import io.millrace.admin.records.view.TopicView;
import io.millrace.console.call.Call;
import io.millrace.console.call.CallHandler;
import java.io.IOException;
import java.util.Map;

/// `GET message`: one record whole, in the form that the visitor likes. With `draft=1`, the record
/// for the editor.
record MessageCall(Reading reading) implements CallHandler {

  @Override
  public void handle(Call call) throws CallFailure, IOException, InterruptedException {
    String topic = Reading.topic(call);
    TopicView view = reading.view(call, topic);
    Place place = Place.parse(call.parameter("at"));
    try (TopicReader reader = reading.open(topic)) {
      RecordLookup found = RecordLookup.of(reader, place, Reach.WHOLE);
      call.answer(
          "1".equals(call.parameter("draft"))
              ? Map.of("draft", RecordDraft.of(found.record(), view))
              : Map.of("record", view.whole(found.record(), found.transaction())));
    }
  }
}

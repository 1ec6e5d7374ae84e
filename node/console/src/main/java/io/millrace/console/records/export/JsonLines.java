package io.millrace.console.records.export;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import io.millrace.admin.records.RecordDump;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.value.Content;
import io.millrace.admin.records.value.Form;
import io.millrace.admin.records.view.TopicView;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/// One JSON object a line, as `millrace consume --json` prints them, so that `millrace produce
/// --input dump` takes them back.
///
/// Avro and Protobuf come as JSON. A record of which something is masked says so, and `produce`
/// refuses it: it would write what stands there instead.
public final class JsonLines implements RecordFile {

  private static final JsonFactory FACTORY =
      new JsonFactory().disable(JsonGenerator.Feature.AUTO_CLOSE_TARGET);

  private final TopicView view;
  private final JsonGenerator json;

  public JsonLines(TopicView view, OutputStream out) throws IOException {
    this.view = view;
    this.json = FACTORY.createGenerator(out);
    json.disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM);
    json.setPrettyPrinter(new MinimalPrettyPrinter("\n"));
  }

  @Override
  public void accept(StoredRecord record) throws IOException {
    Content key = view.key(record);
    Content value = view.value(record);
    boolean masked = key.masked() || value.masked();
    var headers = new RecordHeaders();
    for (StoredRecord.Header header : record.headers()) {
      Content content = view.header(header);
      masked |= content.masked();
      headers.add(header.name(), exported(content));
    }
    new RecordDump(
            view.topic(),
            record.partition(),
            record.offset(),
            record.timestamp(),
            exported(key),
            exported(value),
            headers,
            masked)
        .writeTo(json);
  }

  private static byte @Nullable [] exported(Content content) {
    boolean decoded =
        content.masked() || content.form() == Form.AVRO || content.form() == Form.PROTOBUF;
    if (!decoded || content.bytes() == null) {
      return content.bytes();
    }
    String text = content.text();
    return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void finish() throws IOException {
    json.writeRaw('\n');
    json.close();
  }
}

package io.millrace.console.records.export;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.MinimalPrettyPrinter;
import io.millrace.console.records.read.StoredRecord;
import io.millrace.console.records.value.Content;
import io.millrace.console.records.value.Form;
import io.millrace.console.records.view.TopicView;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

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
    json.writeStartObject();
    json.writeStringField("topic", view.topic());
    json.writeNumberField("partition", record.partition());
    json.writeNumberField("offset", record.offset());
    json.writeNumberField("timestamp", record.timestamp());
    boolean masked = write("key", view.key(record));
    masked |= write("value", view.value(record));
    if (!record.headers().isEmpty()) {
      json.writeArrayFieldStart("headers");
      for (StoredRecord.Header header : record.headers()) {
        json.writeStartObject();
        json.writeStringField("name", header.name());

        masked |= write("value", view.header(header));
        json.writeEndObject();
      }
      json.writeEndArray();
    }
    if (masked) {
      json.writeBooleanField("masked", true);
    }
    json.writeEndObject();
  }

  /// @return whether something of it is hidden
  private boolean write(String name, Content content) throws IOException {
    byte[] bytes = content.bytes();
    if (bytes == null) {
      json.writeNullField(name);
      return content.masked();
    }
    if (content.masked() || content.form() == Form.AVRO || content.form() == Form.PROTOBUF) {
      json.writeStringField(name, content.text());
      return content.masked();
    }
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      json.writeStringField(name, text);
    } catch (CharacterCodingException _) {
      json.writeBinaryField(name + "_base64", bytes);
    }
    return false;
  }

  @Override
  public void finish() throws IOException {
    json.writeRaw('\n');
    json.close();
  }
}

package io.millrace.console.records.change;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.millrace.admin.text.ShellWords;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/// The command that writes a record, for people to copy into a shell. Whatever the record holds, it
/// stays one word there.
public final class Shell {

  /// Only ASCII: a terminal would obey some other characters.
  private static final JsonFactory FACTORY =
      new JsonFactoryBuilder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

  private Shell() {}

  /// The command that writes a record.
  public static String produce(ProducerRecord<byte[], byte[]> record) {
    return "printf '%s\\n' "
        + ShellWords.word(dump(record))
        + " | millrace produce "
        + ShellWords.word(record.topic())
        + " -i dump";
  }

  /// As `millrace consume --json` prints it.
  private static String dump(ProducerRecord<byte[], byte[]> record) {
    var text = new StringWriter();
    try (JsonGenerator json = FACTORY.createGenerator(text)) {
      json.writeStartObject();
      if (record.partition() != null) {
        json.writeNumberField("partition", record.partition());
      }
      write(json, "key", record.key());
      write(json, "value", record.value());
      if (record.headers().iterator().hasNext()) {
        json.writeArrayFieldStart("headers");
        for (Header header : record.headers()) {
          json.writeStartObject();
          json.writeStringField("name", header.key());
          write(json, "value", header.value());
          json.writeEndObject();
        }
        json.writeEndArray();
      }
      json.writeEndObject();
    } catch (IOException e) {
      throw new IllegalStateException("text takes everything", e);
    }
    return text.toString().replace("\u007f", "\\u007f");
  }

  private static void write(JsonGenerator json, String name, byte @Nullable [] bytes)
      throws IOException {
    if (bytes == null) {
      json.writeNullField(name);
      return;
    }
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      json.writeStringField(name, text);
    } catch (CharacterCodingException _) {
      json.writeBinaryField(name + "_base64", bytes);
    }
  }
}

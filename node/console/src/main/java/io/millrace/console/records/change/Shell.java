package io.millrace.console.records.change;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import io.millrace.admin.records.RecordDump;
import io.millrace.admin.text.ShellCommand;
import io.millrace.admin.text.ShellWords;
import org.apache.kafka.clients.producer.ProducerRecord;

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
        + ShellWords.word(RecordDump.of(record).toJson(FACTORY).replace("\u007f", "\\u007f"))
        + " | "
        + produce(record.topic());
  }

  /// The command that writes the records on its standard input.
  public static ShellCommand produce(String topic) {
    return new ShellCommand("produce", topic).option("-i", "dump");
  }
}

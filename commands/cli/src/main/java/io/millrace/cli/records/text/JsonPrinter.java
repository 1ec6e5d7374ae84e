package io.millrace.cli.records.text;

import static io.millrace.metadata.json.JsonStreams.FACTORY;

import io.millrace.admin.records.RecordDump;
import java.io.IOException;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/// Prints one [RecordDump] per line. [DumpRecords] reads them back.
public final class JsonPrinter implements RecordPrinter {

  private final RecordOutput out;

  public JsonPrinter(RecordOutput out) {
    this.out = out;
  }

  @Override
  public void print(ConsumerRecord<byte[], byte[]> record) throws IOException {
    out.json(RecordDump.of(record).toJson(FACTORY) + "\n");
  }
}

package io.millrace.cli.records.text;

import java.io.IOException;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/// Writes consumed records.
public interface RecordPrinter {
  /// Writes one record with all that ends it.
  void print(ConsumerRecord<byte[], byte[]> record) throws IOException;

  /// The record's value as it is, on a line; before it, where a separator is given, key and
  /// separator.
  static RecordPrinter plain(RecordOutput out, @Nullable String keySeparator) {
    return record -> {
      if (keySeparator != null) {
        out.users(record.key());
        out.own(keySeparator);
      }
      out.users(record.value());
      out.own("\n");
    };
  }
}

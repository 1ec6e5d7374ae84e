package io.millrace.cli.records;

import io.millrace.cli.records.text.RecordPrinter;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/// Prints polled records up to a limit, and knows how far each partition was read.
final class Printing {

  private final RecordPrinter printer;
  private final Selection selection;
  private final Reach reach;
  private final long limit;
  private final Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();

  /// Partitions with a record beyond `--until`. Earlier timestamps may follow it, but no commit may
  /// pass it.
  private final Set<TopicPartition> heldBack = new HashSet<>();

  private long printed;

  Printing(RecordPrinter printer, Selection selection, Reach reach, long limit) {
    this.printer = printer;
    this.selection = selection;
    this.reach = reach;
    this.limit = limit;
  }

  /// Prints what was polled and is wanted.
  ///
  /// @return how many records of it were read
  int print(ConsumerRecords<byte[], byte[]> records) throws IOException {
    next.clear();
    int count = 0;
    for (ConsumerRecord<byte[], byte[]> record : records) {
      if (isFull()) {
        break;
      }
      var partition = new TopicPartition(record.topic(), record.partition());
      if (!reach.covers(record)) {
        heldBack.add(partition);
        continue;
      }
      if (selection.includes(record)) {
        printer.print(record);
        printed++;
      }
      count++;
      if (!heldBack.contains(partition)) {
        next.put(partition, new OffsetAndMetadata(record.offset() + 1, record.leaderEpoch(), ""));
      }
    }
    return count;
  }

  boolean isFull() {
    return printed >= limit;
  }

  long printed() {
    return printed;
  }

  /// The offsets to commit: for each partition of the last poll, the first that was not read.
  Map<TopicPartition, OffsetAndMetadata> offsets() {
    return Map.copyOf(next);
  }
}

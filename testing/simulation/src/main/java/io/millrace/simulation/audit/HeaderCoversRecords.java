package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/// No record is newer than the max timestamp of its stored batch. Retention and lookups by time
/// rely on that.
public final class HeaderCoversRecords {

  private HeaderCoversRecords() {}

  public static void check(TopicPartition partition, RecordBatch batch, Record record) {
    if (record.timestamp() > batch.maxTimestamp()) {
      throw new InvariantBroken(
              HeaderCoversRecords.class,
              "offset %d of %s has the timestamp %d, and its batch the max timestamp %d"
                  .formatted(record.offset(), partition, record.timestamp(), batch.maxTimestamp()))
          .at(partition);
    }
  }
}

package io.millrace.linking.atomicity;

import io.millrace.linking.cut.CommittedOffset;
import io.millrace.linking.cut.LogEvent;
import io.millrace.linking.cut.ProducerEpoch;
import io.millrace.linking.state.Link;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.OffsetCommitValue;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogKey;
import org.apache.kafka.coordinator.transaction.generated.TransactionLogValue;
import org.jspecify.annotations.Nullable;

/// Decodes the source's `__transaction_state` and `__consumer_offsets` into events.
record StateRecords(Link link) {
  private static final short FIRST_VERSION_WITH_EPOCH_BUMP = 2;
  private static final short LAST_OFFSET_KEY_VERSION = 1;

  /// @return the next offset to read
  long decode(String topic, Records records, long from, List<LogEvent> events) {
    long next = from;
    for (RecordBatch batch : records.batches()) {
      batch.ensureValid();
      for (Record record : batch) {
        if (record.offset() > next) {
          events.add(new LogEvent.Gap(record.offset() - 1));
        }
        if (record.offset() >= next) {
          next = record.offset() + 1;
          LogEvent event =
              topic.equals(Topic.TRANSACTION_STATE_TOPIC_NAME)
                  ? transaction(record)
                  : groupRecord(batch, record);
          if (event != null) {
            events.add(event);
          }
        }
      }
      if (batch.nextOffset() > next) {
        events.add(new LogEvent.Gap(batch.lastOffset()));
        next = batch.nextOffset();
      }
    }
    return next;
  }

  private @Nullable LogEvent transaction(Record record) {
    var key = new ByteBufferAccessor(record.key());
    if (key.readShort() != 0) {
      return null;
    }
    String id = new TransactionLogKey(key, (short) 0).transactionalId();
    if (record.hasValue()) {
      var bytes = new ByteBufferAccessor(record.value());
      var value = new TransactionLogValue(bytes, bytes.readShort());
      if (value.transactionStatus() == TransactionState.PREPARE_COMMIT.id()
          && value.transactionPartitions() != null) {
        return new LogEvent.PrepareCommit(
            record.offset(),
            id,
            new ProducerEpoch(value.producerId(), value.producerEpoch()),
            value.clientTransactionVersion() < FIRST_VERSION_WITH_EPOCH_BUMP,
            value.transactionPartitions().stream()
                .flatMap(topic ->
                    topic.partitionIds().stream()
                        .map(index -> new TopicPartition(localName(topic.topic()), index)))
                .toList());
      }
    }
    return new LogEvent.OtherState(record.offset(), id);
  }

  private @Nullable LogEvent groupRecord(RecordBatch batch, Record record) {
    if (batch.isControlBatch()) {
      return new LogEvent.Marker(
          record.offset(),
          new ProducerEpoch(batch.producerId(), batch.producerEpoch()),
          ControlRecordType.parse(record.key()) == ControlRecordType.COMMIT);
    }
    if (offset(record) instanceof CommittedOffset offset) {
      return new LogEvent.OffsetCommit(
          record.offset(), batch.isTransactional() ? batch.producerId() : -1, offset);
    }
    return batch.isTransactional() ? new LogEvent.Data(record.offset(), batch.producerId()) : null;
  }

  /// Null unless the link copies the offset.
  private @Nullable CommittedOffset offset(Record record) {
    var keyBytes = new ByteBufferAccessor(record.key());
    if (keyBytes.readShort() > LAST_OFFSET_KEY_VERSION) {
      return null;
    }
    var key = new OffsetCommitKey(keyBytes, (short) 0);
    if (!link.selectsTopic(key.topic()) || !link.selectsGroup(key.group())) {
      return null;
    }
    var value = new OffsetCommitValue().setOffset(-1);
    if (record.hasValue()) {
      var bytes = new ByteBufferAccessor(record.value());
      value.read(bytes, bytes.readShort());
    }
    return new CommittedOffset(
        key.group(),
        localName(key.topic()),
        key.partition(),
        value.offset(),
        value.leaderEpoch(),
        value.metadata());
  }

  private String localName(String topic) {
    return Topic.isInternal(topic) ? topic : link.prefix() + topic;
  }
}

package io.millrace.admin.records.read;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.record.TimestampType;

/// A record as it lies in a partition.
///
/// @param timestamp ms since 1970; -1 where it has none
/// @param brokerTime whether that is when it was appended, not when it was made
/// @param aborted whether its transaction was: consumers with `read_committed` never see it
/// @param headers the first ones, where there are very many
/// @param whole whether all of it was read
public record StoredRecord(
    int partition,
    long offset,
    long timestamp,
    boolean brokerTime,
    boolean aborted,
    StoredBytes key,
    StoredBytes value,
    List<Header> headers,
    boolean whole) {

  /// @param name text, in whatever encoding its writer took for UTF-8
  public record Header(String name, StoredBytes value) {}

  /// A record that a consumer has received.
  public static StoredRecord of(ConsumerRecord<byte[], byte[]> record) {
    return new StoredRecord(
        record.partition(),
        record.offset(),
        record.timestamp(),
        record.timestampType() == TimestampType.LOG_APPEND_TIME,
        false,
        StoredBytes.of(record.key()),
        StoredBytes.of(record.value()),
        Stream.of(record.headers().toArray())
            .map(it -> new Header(it.key(), StoredBytes.of(it.value())))
            .toList(),
        true);
  }

  /// Bytes of key, value and headers.
  public long size() {
    long size = Math.max(0, key.size()) + (long) Math.max(0, value.size());
    for (Header header : headers) {
      size += header.name().length() + Math.max(0, header.value().size());
    }
    return size;
  }
}

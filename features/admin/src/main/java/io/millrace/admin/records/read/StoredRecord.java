package io.millrace.admin.records.read;

import java.util.List;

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

  /// Bytes of key, value and headers.
  public long size() {
    long size = Math.max(0, key.size()) + (long) Math.max(0, value.size());
    for (Header header : headers) {
      size += header.name().length() + Math.max(0, header.value().size());
    }
    return size;
  }
}

package io.millrace.cli.records.text;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record as the input describes it.
///
/// @param line where it begins in the input, from 1
/// @param inputBytes how long it is there
/// @param topic null where the input names none
/// @param partition null to choose by the key
/// @param timestamp in ms; null for the time of writing
public record InputRecord(
    long line,
    int inputBytes,
    @Nullable String topic,
    @Nullable Integer partition,
    @Nullable Long timestamp,
    byte @Nullable [] key,
    byte @Nullable [] value,
    List<Header> headers) {

  /// A header; one name may come more than once.
  public record Header(String name, byte @Nullable [] value) {}

  /// A record of which only key and value are known.
  static InputRecord of(long line, int inputBytes, byte @Nullable [] key, byte @Nullable [] value) {
    return new InputRecord(line, inputBytes, null, null, null, key, value, List.of());
  }

  /// What it takes at least in a request.
  public long size() {
    long size = (key == null ? 0 : key.length) + (long) (value == null ? 0 : value.length);
    for (Header header : headers) {
      size += header.name().length() + (header.value() == null ? 0 : header.value().length);
    }
    return size;
  }
}

package io.millrace.admin.records.view;

import io.millrace.admin.records.mask.TopicMasks;
import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.value.Content;
import io.millrace.admin.records.value.Decoder;
import io.millrace.admin.records.value.Form;
import io.millrace.admin.records.value.Shown;
import io.millrace.admin.records.value.Values;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What one visitor sees of the records of a topic.
///
/// @param as the form that the visitor chose for values; null where it is to be guessed
public record TopicView(String topic, Values values, TopicMasks masks, @Nullable Form as) {

  /// Of somebody who may see everything, without schemas.
  public static TopicView plain(String topic) {
    return new TopicView(topic, new Values(Decoder.NONE), TopicMasks.NONE, null);
  }

  /// How much of a record a line of a list has.
  private static final int LINE = 1 << 10;

  private static final int LINE_HEADERS = 20;

  /// How much of an open record is shown. The rest is in the export.
  private static final int WHOLE = 64 << 10;

  public Content key(StoredRecord record) {
    return values.read(
        new Decoder.Source(topic, "key", record.headers()), record.key(), null, masks.key());
  }

  public Content value(StoredRecord record) {
    return values.read(
        new Decoder.Source(topic, "value", record.headers()), record.value(), as, masks.value());
  }

  public Content header(StoredRecord.Header header) {
    return values.read(null, header.value(), null, masks.header(header.name()));
  }

  /// For a list.
  public RecordRow line(StoredRecord record) {
    return row(record, false, LINE, LINE_HEADERS, null);
  }

  /// The open record.
  public RecordRow whole(StoredRecord record, @Nullable String transaction) {
    return row(record, true, WHOLE, Integer.MAX_VALUE, transaction);
  }

  private RecordRow row(
      StoredRecord record, boolean lines, int most, int headers, @Nullable String transaction) {
    Content key = key(record);
    return new RecordRow(
        record.partition(),
        Long.toString(record.offset()),
        record.timestamp(),
        record.brokerTime() ? "broker" : "producer",
        key.show(lines, most),
        key.original() ? KeyQuery.of(key.bytes()) : null,
        value(record).show(lines, most),
        headers(record, lines, most, headers),
        record.size(),
        transaction);
  }

  private List<RecordRow.Header> headers(StoredRecord record, boolean lines, int most, int count) {
    List<RecordRow.Header> rows = new ArrayList<>();
    int left = most;
    for (StoredRecord.Header header : record.headers()) {
      if (rows.size() == count || left <= 0) {
        break;
      }
      Shown shown = header(header).show(lines, left);
      String name =
          header.name().length() > left ? header.name().substring(0, left) : header.name();
      String text = shown.text();
      left -= name.length() + (text == null ? 0 : text.length());
      rows.add(new RecordRow.Header(name, shown));
    }
    return rows;
  }
}

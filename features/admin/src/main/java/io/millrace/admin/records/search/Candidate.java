package io.millrace.admin.records.search;

import io.millrace.admin.records.read.StoredRecord;
import io.millrace.admin.records.value.Content;
import io.millrace.admin.records.view.TopicView;
import org.jspecify.annotations.Nullable;

/// A record that may be what is looked for. Its parts are read when a condition asks for them.
final class Candidate {

  private final StoredRecord record;
  private final TopicView view;
  private @Nullable Content key;
  private @Nullable Content value;

  Candidate(StoredRecord record, TopicView view) {
    this.record = record;
    this.view = view;
  }

  StoredRecord record() {
    return record;
  }

  Content key() {
    if (key == null) {
      key = view.key(record);
    }
    return key;
  }

  Content value() {
    if (value == null) {
      value = view.value(record);
    }
    return value;
  }

  Content header(StoredRecord.Header header) {
    return view.header(header);
  }
}

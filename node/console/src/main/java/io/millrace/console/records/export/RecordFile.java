package io.millrace.console.records.export;

import io.millrace.admin.records.read.RecordSink;
import java.io.IOException;

/// A file that records are written to, one after the other.
public interface RecordFile extends RecordSink {

  /// After the last record. The stream stays open.
  void finish() throws IOException;
}

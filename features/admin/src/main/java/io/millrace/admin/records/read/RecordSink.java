package io.millrace.admin.records.read;

import io.millrace.admin.client.CallFailure;
import java.io.IOException;

/// Takes records as they are read.
@FunctionalInterface
public interface RecordSink {

  /// @throws IOException where nobody wants more: the reading ends
  /// @throws CallFailure where the record cannot be used: the reading ends, too
  void accept(StoredRecord record) throws CallFailure, IOException;
}

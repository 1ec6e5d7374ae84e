package io.millrace.cli.records.text;

import io.millrace.toolkit.input.DoubtfulInput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// Where records to produce come from, one after the other.
public interface RecordReader {
  /// The next record; null at the end.
  ///
  /// @throws DoubtfulInput if the input can hardly be meant so. Reading may go on behind it, unless
  ///   it says that nothing follows
  @Nullable InputRecord next() throws IOException;

  /// What is doubtful about all records together that were read so far.
  default @Nullable DoubtfulInput unmet() {
    return null;
  }
}

package io.millrace.admin.records.value;

import io.millrace.admin.records.read.StoredRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decodes formats that need a schema.
public interface Decoder {

  /// Decodes nothing.
  Decoder NONE = (_, _, _) -> null;

  /// Where the bytes come from.
  ///
  /// @param part `key` or `value`
  /// @param headers of the record, which may hold the schema id
  record Source(String topic, String part, List<StoredRecord.Header> headers) {
    /// The registry subject under the default naming strategy.
    public String subject() {
      return topic + "-" + part;
    }
  }

  /// @param complete false if some fields are known only by number, or are still encoded
  @SuppressWarnings("ArrayRecordComponent")
  record Decoded(Form form, byte[] json, boolean complete) {}

  /// @param as the required format; null to detect it
  /// @return null if the bytes have another format, or their schema is not available
  @Nullable Decoded decode(Source source, byte[] bytes, @Nullable Form as);
}

package io.millrace.admin.records.read;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// A key, a value or that of a header, as far as it was read.
///
/// @param bytes null where the record has none
/// @param size of all of it; -1 where there is none
@SuppressWarnings("ArrayRecordComponent")
public record StoredBytes(byte @Nullable [] bytes, int size) {

  public static final StoredBytes NULL = new StoredBytes(null, -1);

  public static StoredBytes of(byte @Nullable [] bytes) {
    return bytes == null ? NULL : new StoredBytes(bytes, bytes.length);
  }

  public static StoredBytes of(String text) {
    return of(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Whether there is more than was read.
  public boolean isCut() {
    return bytes != null && bytes.length < size;
  }
}

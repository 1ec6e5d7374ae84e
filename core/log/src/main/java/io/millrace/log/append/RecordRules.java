package io.millrace.log.append;

import org.jspecify.annotations.Nullable;

/// Applies a topic's rules to the well-formed records of one batch, and finds their largest
/// timestamp. Reusable.
final class RecordRules {

  private boolean keysRequired;
  private long oldestMs;
  private long newestMs;
  private long maxTimestamp;
  private @Nullable RecordErrors errors;

  /// @param keysRequired whether a record without key is an error (compacted topic)
  /// @param oldestMs records before are errors; records without timestamp (-1) never are
  /// @param newestMs records after are errors
  void begin(boolean keysRequired, long oldestMs, long newestMs) {
    this.keysRequired = keysRequired;
    this.oldestMs = oldestMs;
    this.newestMs = newestMs;
    maxTimestamp = -1;
    errors = null;
  }

  void check(int index, boolean hasKey, long timestamp) {
    if (timestamp > maxTimestamp) {
      maxTimestamp = timestamp;
    }
    if (keysRequired && !hasKey) {
      errors().keyless(index);
    } else if ((timestamp < oldestMs || timestamp > newestMs) && timestamp != -1) {
      errors().outOfTime(index, timestamp, oldestMs, newestMs);
    }
  }

  /// -1 without any record.
  long maxTimestamp() {
    return maxTimestamp;
  }

  boolean hasErrors() {
    return errors != null && !errors.isEmpty();
  }

  RecordErrors errors() {
    if (errors == null) {
      errors = new RecordErrors();
    }
    return errors;
  }
}

package io.millrace.log.journal;

import io.millrace.log.config.OwnProperties;
import java.util.Map;

/// The journal's one property, which Kafka does not have.
///
/// @param bytes of each log directory's journal at most; 0 for none
public record JournalSettings(long bytes) {

  public static final String BYTES = "log.journal.bytes";

  public static final JournalSettings DEFAULTS = new JournalSettings(64 << 20);

  /// Reads a node's properties.
  ///
  /// @throws IllegalArgumentException for a value that cannot be
  public static JournalSettings of(Map<String, ?> properties) {
    long bytes = OwnProperties.number(properties, BYTES, DEFAULTS.bytes, 0);
    if (bytes > 0 && bytes < Journal.MIN_BYTES) {
      throw new IllegalArgumentException(BYTES + " must be 0, or at least " + Journal.MIN_BYTES);
    }
    return new JournalSettings(bytes);
  }
}

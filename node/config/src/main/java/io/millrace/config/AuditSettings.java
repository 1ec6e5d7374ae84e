package io.millrace.config;

import java.util.Map;

/// Where the audit log goes: properties that Kafka does not have.
///
/// @param file of JSON lines; empty for none
/// @param fileBytes a larger file is renamed, and a new one begun
/// @param files how many files are kept, the newest included
/// @param topic empty for none
public record AuditSettings(String file, long fileBytes, int files, String topic) {

  public static final String FILE = "audit.log.file";
  public static final String FILE_BYTES = "audit.log.file.bytes";
  public static final String FILES = "audit.log.files";
  public static final String TOPIC = "audit.log.topic";

  private static final long DEFAULT_BYTES = 100L << 20;
  private static final long LEAST_BYTES = 4_096;
  private static final int DEFAULT_FILES = 10;
  private static final int MOST_FILES = 1_000;

  /// Whether there is an audit log.
  public boolean wanted() {
    return !file.isEmpty() || !topic.isEmpty();
  }

  /// Reads a node's properties.
  ///
  /// @throws IllegalArgumentException saying which key has a value that cannot be
  public static AuditSettings of(Map<String, ?> properties) {
    return new AuditSettings(
        text(properties, FILE),
        number(properties, FILE_BYTES, DEFAULT_BYTES, LEAST_BYTES, 1L << 40),
        (int) number(properties, FILES, DEFAULT_FILES, 1, MOST_FILES),
        text(properties, TOPIC));
  }

  private static String text(Map<String, ?> properties, String key) {
    Object value = properties.get(key);
    return value == null ? "" : value.toString().strip();
  }

  private static long number(
      Map<String, ?> properties, String key, long unset, long least, long most) {
    String value = text(properties, key);
    if (value.isEmpty()) {
      return unset;
    }
    if (value.matches("\\d{1,18}")) {
      long number = Long.parseLong(value);
      if (number >= least && number <= most) {
        return number;
      }
    }
    throw new IllegalArgumentException(key + " must be a number from " + least + " to " + most);
  }
}

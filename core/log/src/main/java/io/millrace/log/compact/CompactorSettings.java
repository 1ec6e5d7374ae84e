package io.millrace.log.compact;

/// How logs are compacted, with Kafka's names and defaults.
///
/// @param enabled `log.cleaner.enable`
/// @param backoffMs before it is looked again whether a log is worth it (`log.cleaner.backoff.ms`)
/// @param memoryBytes most that the map of a log's keys may take
///   (`log.cleaner.dedupe.buffer.size`); taken as keys come
/// @param bytesPerSecond most that is read on average (`log.cleaner.io.max.bytes.per.second`)
public record CompactorSettings(
    boolean enabled, long backoffMs, long memoryBytes, double bytesPerSecond) {

  public static final CompactorSettings DEFAULTS =
      new CompactorSettings(true, 15_000, 128 << 20, Double.MAX_VALUE);
}

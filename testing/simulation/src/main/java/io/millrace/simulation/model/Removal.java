package io.millrace.simulation.model;

import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// An event that allows a log to lose the records that it names.
///
/// @param command null for a setting that the topic was created with; those bypass the trash
/// @param untilNanos the end of its effect. It names no write that began later
record Removal(String topic, @Nullable Attempt command, long untilNanos, Cause cause) {

  sealed interface Cause {}

  record Trim(int partition, long belowOffset) implements Cause {}

  /// @param ms 0 for a size limit
  record Retention(long ms) implements Cause {}

  record Compaction() implements Cause {}

  /// @param fromOffset all running replicas had the records below it
  record UncleanElection(int partition, long fromOffset) implements Cause {}

  /// @param topicId zero without a response
  record Deletion(Uuid topicId) implements Cause {}

  boolean isRoutine() {
    return command == null;
  }

  boolean isAt(String cluster) {
    return command != null && command.isAt(cluster);
  }

  long sentNanos() {
    return command == null ? 0 : command.sentNanos;
  }
}

package io.millrace.simulation.audit;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Something that must always hold did not: a run's failure.
public final class InvariantBroken extends AssertionError {
  private static final long serialVersionUID = 1L;

  private @Nullable TopicPartition partition;
  private long missingFrom = Long.MAX_VALUE;

  /// @param invariant the class that judges it
  public InvariantBroken(Class<?> invariant, String what) {
    super(invariant.getSimpleName() + ": " + what);
  }

  /// The same, with the partition whose logs the run's timeline is to show.
  public InvariantBroken at(TopicPartition of) {
    partition = of;
    return this;
  }

  /// The same for a replica that lacks the records from this offset on.
  public InvariantBroken at(TopicPartition of, long offset) {
    missingFrom = offset;
    return at(of);
  }

  /// [Long#MAX_VALUE] if it is not about missing offsets.
  public long missingFrom() {
    return missingFrom;
  }

  /// The one that it is about, null where it is about none or several.
  public @Nullable TopicPartition partition() {
    return partition;
  }
}

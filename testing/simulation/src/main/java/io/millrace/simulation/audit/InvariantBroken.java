package io.millrace.simulation.audit;

import java.util.Arrays;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/// Something that must always hold did not: a run's failure.
public final class InvariantBroken extends AssertionError {
  private static final long serialVersionUID = 1L;

  private @Nullable TopicPartition partition;
  private long[] offsets = {};

  /// @param invariant the class that judges it
  public InvariantBroken(Class<?> invariant, String what) {
    super(invariant.getSimpleName() + ": " + what);
  }

  /// The same, with the offsets in question, so that the run's story tells what became of them.
  public InvariantBroken at(TopicPartition of, long... inQuestion) {
    partition = of;
    offsets = inQuestion.clone();
    return this;
  }

  /// The one that it is about, null where it is about none or several.
  public @Nullable TopicPartition partition() {
    return partition;
  }

  boolean isAbout(TopicPartition of, long offset) {
    return of.equals(partition) && Arrays.stream(offsets).anyMatch(each -> each == offset);
  }
}

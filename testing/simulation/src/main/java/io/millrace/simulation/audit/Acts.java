package io.millrace.simulation.audit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;

/// What clients were told of each offset, and when: for the story of a failure that is about one.
/// Keeps the last ones.
public final class Acts {

  private static final int MOST = 200_000;
  private static final int MOST_TOLD = 30;

  private final LongSupplier nanos;
  private final ArrayDeque<Act> acts = new ArrayDeque<>();

  private record Act(
      long nanos, TopicPartition partition, long offset, String who, String what, Object of) {

    @Override
    public String toString() {
      return String.format(
          Locale.ROOT, "%9.4f s  %s %s %s at %d", nanos / 1e9, who, what, of, offset);
    }
  }

  /// @param nanos the virtual time
  public Acts(LongSupplier nanos) {
    this.nanos = nanos;
  }

  /// Somebody did something with an offset.
  ///
  /// @param what a verb; `of` is what it was done with
  void add(TopicPartition partition, long offset, String who, String what, Object of) {
    if (acts.size() == MOST) {
      acts.removeFirst();
    }
    acts.addLast(new Act(nanos.getAsLong(), partition, offset, who, what, of));
  }

  /// The last ones that are about the offsets of a failure, in order; empty where it names none.
  public List<String> about(InvariantBroken failure) {
    List<String> told = new ArrayList<>();
    for (Act act : acts) {
      if (failure.isAbout(act.partition(), act.offset())) {
        told.add(act.toString());
      }
    }
    return told.subList(Math.max(0, told.size() - MOST_TOLD), told.size());
  }
}

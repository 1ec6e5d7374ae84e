package io.millrace.simulation.replica;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;

/// `LeaderCompletenessProperty`: the log of a leader reaches every high watermark that an earlier
/// one had. Whether it has the same records there is for
/// [io.millrace.simulation.cluster.LogMatching].
final class LeaderCompleteness {

  private final Map<TopicIdPartition, Committed> highest = new LinkedHashMap<>();

  /// @param epoch in which the high watermark came there first
  private record Committed(int epoch, long offset) {}

  /// By partition, the epochs whose leaders were allowed to lack committed records.
  private final Map<TopicIdPartition, List<Integer>> uncleanEpochs = new HashMap<>();

  private final Predicate<TopicPartition> mayTruncateMirror;
  private final ToLongFunction<TopicPartition> uncleanElections;

  LeaderCompleteness(
      Predicate<TopicPartition> mayTruncateMirror,
      ToLongFunction<TopicPartition> uncleanElections) {
    this.mayTruncateMirror = mayTruncateMirror;
    this.uncleanElections = uncleanElections;
  }

  void at(Reign reign, Object process, long highWatermark, long logEndOffset) {
    List<Integer> unclean =
        uncleanEpochs.computeIfAbsent(reign.partition(), _ -> new ArrayList<>());
    if (!unclean.isEmpty() && reign.epoch() < unclean.getLast()) {
      return;
    }
    Committed before = highest.get(reign.partition());
    if (before == null || before.offset() < highWatermark) {
      highest.put(reign.partition(), new Committed(reign.epoch(), highWatermark));
    } else if (before.epoch() < reign.epoch() && logEndOffset < before.offset()) {
      TopicPartition partition = reign.partition().topicPartition();
      if (mayTruncateMirror.test(partition)
          || unclean.size() < uncleanElections.applyAsLong(partition)) {
        unclean.add(reign.epoch());
        highest.put(reign.partition(), new Committed(reign.epoch(), highWatermark));
        return;
      }
      throw new InvariantBroken(
          LeaderCompleteness.class,
          String.format(
              "%s: the log of %s ends at %d, but %d was committed in epoch %d",
              process, reign, logEndOffset, before.offset(), before.epoch()));
    }
  }
}

package io.millrace.simulation.replica;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.image.TopicsImage;

/// `LeaderCompletenessProperty`: the log of a leader reaches every high watermark that an earlier
/// one had. Whether it has the same records there is for
/// [io.millrace.simulation.cluster.LogMatching].
final class LeaderCompleteness {

  private final Map<TopicIdPartition, Committed> highest = new LinkedHashMap<>();

  /// @param epoch in which the high watermark came there first
  private record Committed(int epoch, long offset) {}

  /// By partition, the last epoch whose leader was allowed to lack committed records.
  private final Map<TopicIdPartition, Integer> rewoundEpochs = new HashMap<>();

  private final Map<TopicIdPartition, Integer> uncleanLeaders = new HashMap<>();

  private final Predicate<TopicPartition> isTruncating;
  private final BiPredicate<TopicPartition, Integer> mayLackRecords;

  LeaderCompleteness(
      Predicate<TopicPartition> isTruncating, BiPredicate<TopicPartition, Integer> mayLackRecords) {
    this.isTruncating = isTruncating;
    this.mayLackRecords = mayLackRecords;
  }

  /// A link can create a deleted topic again under its id, and copies it from the start.
  void forgetDeleted(TopicsImage topics) {
    highest.keySet().removeIf(partition -> topics.getTopic(partition.topicId()) == null);
  }

  void at(Reign reign, Object process, long highWatermark, long logEndOffset) {
    if (reign.epoch() < rewoundEpochs.getOrDefault(reign.partition(), 0)) {
      return;
    }
    Committed before = highest.get(reign.partition());
    if (before == null || before.offset() < highWatermark) {
      highest.put(reign.partition(), new Committed(reign.epoch(), highWatermark));
    } else if (before.epoch() < reign.epoch() && logEndOffset < before.offset()) {
      TopicPartition partition = reign.partition().topicPartition();
      if (isTruncating.test(partition)
          || mayLackRecords.test(
              partition, uncleanLeaders.merge(reign.partition(), 1, Integer::sum))) {
        rewoundEpochs.put(reign.partition(), reign.epoch());
        highest.put(reign.partition(), new Committed(reign.epoch(), highWatermark));
        return;
      }
      throw new InvariantBroken(
              LeaderCompleteness.class,
              String.format(
                  "%s: the log of %s ends at %d, but %d was committed in epoch %d",
                  process, reign, logEndOffset, before.offset(), before.epoch()))
          .at(partition, logEndOffset);
    }
  }
}

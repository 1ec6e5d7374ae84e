package io.millrace.simulation.replica;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicPartition;

/// When the high watermark of a leader was seen above an offset first.
final class Passages {

  private final Map<Integer, Map<TopicPartition, Passed>> byBroker = new HashMap<>();

  /// @param process the leader's, another one after each start
  /// @param nanos by high watermark
  private record Passed(Object process, int epoch, TreeMap<Long, Long> nanos) {}

  void at(int broker, Reign reign, Object process, long highWatermark, long nanos) {
    Map<TopicPartition, Passed> there = byBroker.computeIfAbsent(broker, _ -> new HashMap<>());
    TopicPartition partition = reign.partition().topicPartition();
    Passed passed = there.get(partition);
    if (passed == null || passed.epoch() != reign.epoch() || passed.process() != process) {
      passed = new Passed(process, reign.epoch(), new TreeMap<>());
      there.put(partition, passed);
    }
    passed.nanos().putIfAbsent(highWatermark, nanos);
  }

  /// [Long#MAX_VALUE] where that was not seen of the last leadership there.
  long sinceNanos(int broker, TopicPartition partition, long offset) {
    Passed passed = byBroker.getOrDefault(broker, Map.of()).get(partition);
    Map.Entry<Long, Long> first = passed == null ? null : passed.nanos().higherEntry(offset);
    return first == null ? Long.MAX_VALUE : first.getValue();
  }
}

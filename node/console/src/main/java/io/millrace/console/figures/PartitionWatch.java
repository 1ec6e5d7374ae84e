package io.millrace.console.figures;

import io.millrace.admin.report.LedPartition;
import io.millrace.console.report.Reports;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.cache.Cache;
import org.apache.kafka.common.cache.LRUCache;
import org.jspecify.annotations.Nullable;

/// The partitions of the topics whose pages are open, from their leaders. Any thread that may
/// block.
public final class PartitionWatch {

  private static final int MOST_TOPICS = 50;

  /// @param in bytes a second; null before this leader's second report
  public record Seen(int leader, LedPartition log, @Nullable Double in) {}

  private final Reports reports;

  private final Cache<String, Kept<Map<Integer, Seen>>> topics = new LRUCache<>(MOST_TOPICS);

  public PartitionWatch(Reports reports) {
    this.reports = reports;
  }

  /// By partition. Those whose leader does not answer are missing.
  public Map<Integer, Seen> of(String topic) throws InterruptedException {
    return kept(topic).get();
  }

  private synchronized Kept<Map<Integer, Seen>> kept(String topic) {
    var kept = topics.get(topic);
    if (kept == null) {
      kept = new Kept<>(1_000, new Looks(topic));
      topics.put(topic, kept);
    }
    return kept;
  }

  private final class Looks implements Kept.Source<Map<Integer, Seen>> {

    private final String topic;
    private Map<Integer, Seen> last = Map.of();
    private long lastNanos;

    Looks(String topic) {
      this.topic = topic;
    }

    @Override
    public Map<Integer, Seen> find() throws InterruptedException {
      Map<Integer, List<LedPartition>> answers = reports.partitions(List.of(topic));
      long nowNanos = System.nanoTime();
      Map<Integer, Seen> found = new HashMap<>();
      answers.forEach((leader, led) -> {
        for (LedPartition log : led) {
          Seen before = last.get(log.id().partition());
          Double in =
              before == null || before.leader != leader
                  ? null
                  : Math.max(0, log.bytesIn() - before.log.bytesIn())
                      * 1e9
                      / (nowNanos - lastNanos);
          found.put(log.id().partition(), new Seen(leader, log, in));
        }
      });
      last = found;
      lastNanos = nowNanos;
      return found;
    }
  }
}

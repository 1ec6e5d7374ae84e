package io.millrace.linking.state;

import java.util.IntSummaryStatistics;
import org.apache.kafka.image.TopicImage;

/// How far the leader epochs of linked topics are raised.
public final class LeaderEpochSteps {
  /// A mirror stays this far above its source, so that few elections there need a change here.
  public static final int MARGIN = 10;

  /// A new primary skips at least this many epochs, which an unreachable former primary may use.
  public static final int JUMP = 1 << 16;

  private LeaderEpochSteps() {}

  public static IntSummaryStatistics of(TopicImage topic) {
    return topic.partitions().values().stream()
        .mapToInt(partition -> partition.leaderEpoch)
        .summaryStatistics();
  }
}

package io.millrace.linking.state;

import java.util.IntSummaryStatistics;
import org.apache.kafka.image.TopicImage;

/// The range of a topic's leader epochs, from which they are raised.
public final class LeaderEpochSteps {
  private LeaderEpochSteps() {}

  public static IntSummaryStatistics of(TopicImage topic) {
    return topic.partitions().values().stream()
        .mapToInt(partition -> partition.leaderEpoch)
        .summaryStatistics();
  }
}

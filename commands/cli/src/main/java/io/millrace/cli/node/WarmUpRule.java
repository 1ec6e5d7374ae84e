package io.millrace.cli.node;

import io.millrace.metadata.config.LeaderReturnDelay;
import java.time.Duration;
import java.util.function.DoubleSupplier;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.image.TopicsImage;
import org.apache.kafka.metadata.PartitionRegistration;

/// Decides whether a broker's [WarmUp] may take its next step.
final class WarmUpRule {
  private static final Duration LIMIT = Duration.ofMillis(LeaderReturnDelay.DEFAULT_MS);

  /// A new cluster that a test has started gets its topics within this time.
  private static final Duration NEW_CLUSTER_DELAY = Duration.ofSeconds(10);

  private static final double MIN_IDLE_CORES = 0.5;

  enum Decision {
    RUN,
    WAIT,
    END
  }

  private final int brokerId;
  private TopicsImage topics = TopicsImage.EMPTY;
  private boolean isNeeded;

  WarmUpRule(int brokerId) {
    this.brokerId = brokerId;
  }

  /// @param elapsed since the broker became ready
  Decision decide(MetadataImage image, Duration elapsed, DoubleSupplier idleCores) {
    if (!isNeeded && image.topics() != topics) {
      topics = image.topics();
      isNeeded = leadsHalfOfItsShare();
    }
    if (isNeeded || elapsed.compareTo(LIMIT) >= 0) {
      return Decision.END;
    }
    if (topics.isEmpty() && elapsed.compareTo(NEW_CLUSTER_DELAY) < 0) {
      return Decision.WAIT;
    }
    if (image.cluster().brokers().size() < 2) {
      return Decision.END;
    }
    return idleCores.getAsDouble() >= MIN_IDLE_CORES ? Decision.RUN : Decision.WAIT;
  }

  /// Its partitions with one replica, which it leads at once, may be a small part of its load.
  private boolean leadsHalfOfItsShare() {
    int preferred = 0;
    int led = 0;
    for (TopicImage topic : topics.topicsById().values()) {
      for (PartitionRegistration partition : topic.partitions().values()) {
        preferred += partition.preferredReplica() == brokerId ? 1 : 0;
        led += partition.leader == brokerId ? 1 : 0;
      }
    }
    return led > 0 && 2 * led >= preferred;
  }
}

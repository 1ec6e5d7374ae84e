package io.millrace.simulation.cluster;

import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.rewrite.CoverageMark;
import io.millrace.simulation.rewrite.CoverageMarks;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.image.MetadataImage;
import org.apache.kafka.image.TopicImage;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.metadata.PartitionRegistration;
import org.jspecify.annotations.Nullable;

/// Tells the run's story who comes to lead, and who is in sync, as the newest image has it.
/// Partitions to which the same happens share a line.
public final class LeaderStory {

  private final Timeline timeline;
  private final Map<Uuid, TopicImage> topics = new LinkedHashMap<>();
  private long offset = -1;

  public LeaderStory(Timeline timeline) {
    this.timeline = timeline;
  }

  /// Looks between two steps.
  public void look(List<SimulatedNode> nodes) {
    MetadataImage image = ReplicaStates.newest(nodes);
    // Nodes that come back may show what is long past.
    if (image == null || image.offset() <= offset) {
      return;
    }
    offset = image.offset();
    Map<String, List<String>> changes = new TreeMap<>();
    for (TopicImage topic : new TreeMap<>(image.topics().topicsByName()).values()) {
      TopicImage before = topics.put(topic.id(), topic);
      if (!topic.equals(before)) {
        new TreeMap<>(topic.partitions())
            .forEach((index, now) -> {
              PartitionRegistration was = before == null ? null : before.partitions().get(index);
              if (was == null
                  || was.leaderEpoch != now.leaderEpoch
                  || !Arrays.equals(was.isr, now.isr)) {
                changes
                    .computeIfAbsent(ReplicaStates.describe(now), _ -> new ArrayList<>())
                    .add(topic.name() + "-" + index + " (epoch " + now.leaderEpoch + ")");
                mark(was, now);
              }
            });
      }
    }
    changes.forEach((state, partitions) ->
        timeline.tell("metadata", state + ": " + String.join(", ", partitions)));
  }

  private static void mark(@Nullable PartitionRegistration was, PartitionRegistration now) {
    if (was == null || now.leader < 0 || now.leader == was.leader) {
      return;
    }
    if (now.leaderRecoveryState == LeaderRecoveryState.RECOVERING) {
      CoverageMarks.reach(CoverageMark.LAST_KNOWN_LEADER_IS_ELECTED);
    } else if (Arrays.stream(was.elr).anyMatch(each -> each == now.leader)) {
      CoverageMarks.reach(CoverageMark.ELIGIBLE_LEADER_IS_ELECTED);
    }
  }
}

package io.millrace.simulation;

import io.millrace.simulation.audit.InvariantBroken;
import io.millrace.simulation.audit.Timeline;
import io.millrace.simulation.cluster.ClusterState;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.fault.StoredLogs;
import io.millrace.simulation.model.ClientHistory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;
import org.jspecify.annotations.Nullable;

/// The end of a failed run's timeline: what broke, and the logs and epochs of every node at that
/// moment; only of the partition that it is about, where it is about one.
final class FailureStory {

  private static final int MAX_FRAMES = 12;

  private FailureStory() {}

  static void tell(Throwable thrown, List<SimulatedNode> nodes, Timeline timeline) {
    Throwable root = root(thrown);
    @Nullable TopicPartition partition = null;
    if (root instanceof InvariantBroken broken) {
      timeline.tell("run", "FAILED: " + broken.getMessage());

      partition = broken.partition();
    } else {
      timeline.tell("run", "FAILED: " + root);
    }
    ClusterState.describe(nodes, partition).forEach(line -> timeline.tell("state", line));
  }

  /// Begins with the name of the invariant, or of the exception at the root.
  static String reason(Throwable thrown, List<SimulatedNode> nodes) {
    Throwable root = root(thrown);
    return root instanceof InvariantBroken broken
        ? broken.getMessage()
            + firstMissing(broken, nodes).map("; the first missing record is "::concat).orElse("")
        : root.getClass().getSimpleName() + ": " + root.getMessage();
  }

  /// Its value, as another replica has it.
  private static Optional<String> firstMissing(InvariantBroken broken, List<SimulatedNode> nodes) {
    return nodes.stream()
        .flatMap(
            node -> StoredLogs.records(node, String.valueOf(broken.partition())::equals).stream())
        .filter(it -> it.offset() >= broken.missingFrom() && it.hasKey())
        .min(Comparator.comparingLong(Record::offset))
        .flatMap(it -> ClientHistory.valueIn(ClientHistory.valueOf(it)));
  }

  /// Each cause, with its first frames in Millrace.
  static List<String> stack(@Nullable Throwable thrown) {
    List<String> lines = new ArrayList<>();
    for (Throwable cause = thrown; cause != null; cause = cause.getCause()) {
      lines.add("by " + cause);
      Stream.of(cause.getStackTrace())
          .filter(frame -> frame.getClassName().startsWith("io.millrace."))
          .limit(MAX_FRAMES)
          .forEach(frame -> lines.add("    at " + frame));
    }
    return lines;
  }

  private static Throwable root(Throwable thrown) {
    return thrown.getCause() instanceof Throwable cause ? root(cause) : thrown;
  }
}

package io.millrace.benchmark.rolling;

import io.millrace.admin.plot.TimePlot;
import io.millrace.benchmark.broker.BrokerCluster;
import io.millrace.benchmark.load.Topic;
import io.millrace.benchmark.load.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;

/// Restarts nodes in turn as an operator does, and waits until it leads its partitions again.
///
/// @param calm the wait before the first stop, and before each election
/// @param elects for Kafka, which would return the leaderships only after up to five minutes
record Restarts(
    BrokerCluster cluster,
    List<Integer> ids,
    Topic topic,
    Duration calm,
    boolean elects,
    long originNanos)
    implements Callable<Restarts.Log> {
  /// Describing all partitions more often would add to the load.
  private static final Duration POLL = Duration.ofMillis(250);

  /// Times are seconds since the origin.
  ///
  /// @param lastNodeSecond when the last node was listed as a broker again
  record Log(List<TimePlot.Mark> marks, double lastNodeSecond) {
    double endSecond() {
      return marks.getLast().second();
    }
  }

  @Override
  public Log call() throws IOException {
    List<TimePlot.Mark> marks = new ArrayList<>();
    double listed = 0;

    topic.awaitInSync(POLL);
    Waits.sleep(calm.minusNanos(System.nanoTime() - originNanos));
    for (int id : ids) {
      marks.add(new TimePlot.Mark(second(), "node " + id + " stops"));
      cluster.restart(id);
      topic.cluster().awaitNodes(cluster.size());
      listed = second();
      marks.add(new TimePlot.Mark(listed, "node " + id + " is back"));
      topic.awaitInSync(POLL);
      marks.add(new TimePlot.Mark(second(), "node " + id + " is in sync"));
      if (elects) {
        Waits.sleep(calm);
        topic.cluster().electPreferred();
      }
      topic.awaitPreferredLeaders(POLL.multipliedBy(4));
      marks.add(new TimePlot.Mark(second(), "node " + id + " leads"));
      if (id != ids.getLast()) {
        // So that the plot separates an election from the next stop.
        Waits.sleep(calm.dividedBy(5));
      }
    }
    return new Log(marks, listed);
  }

  private double second() {
    return (System.nanoTime() - originNanos) / 1e9;
  }
}

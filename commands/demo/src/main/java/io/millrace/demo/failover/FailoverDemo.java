package io.millrace.demo.failover;

import io.millrace.demo.Timeline;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.cluster.LocalCluster;
import io.millrace.toolkit.cluster.NodeFigures;
import io.millrace.toolkit.process.Children;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Plays scenes on a new cluster of three brokers.
///
/// @param settings `key=value` for every node
public record FailoverDemo(
    Console console, List<Scene> scenes, int ordersPerSecond, List<String> settings) {
  /// @param clean whether the ledger is exact, and the nodes report no internal error
  public record Result(
      List<Story.Outcome> outcomes, OrderLedger ledger, Timeline timeline, boolean clean) {}

  /// @param directory null for a temporary one, which is deleted after a clean run or a signal
  /// @param onResult called before the cluster stops
  /// @return whether the run was clean
  public boolean run(@Nullable Path directory, Consumer<Result> onResult)
      throws IOException, InterruptedException {
    Path at =
        directory == null
            ? Children.deleteOnExit(Files.createTempDirectory("millrace-demo"))
            : directory.toAbsolutePath().normalize();
    console.note("Starting three brokers in " + at + ".");
    LocalCluster cluster;
    try {
      cluster = LocalCluster.start(console, at, 3, settings);
    } catch (RuntimeException e) {
      Children.keep(at);
      throw e;
    }
    boolean clean = false;
    try {
      Result result = play(cluster);
      onResult.accept(result);
      clean = result.clean();
      return clean;
    } finally {
      if (directory == null && clean) {
        cluster.stopAndWipe();
      } else {
        Children.keep(at);
        cluster.stop();
        console.note("Data and output of the nodes: " + at);
      }
    }
  }

  private Result play(LocalCluster cluster) throws InterruptedException {
    DemoTopic topic = new DemoTopic(cluster.bootstrap());
    try {
      topic.create();
      console.note(
          "order-events has 3 partitions of 3 replicas; 3 shops place "
              + ordersPerSecond
              + " orders a second each, 2 consumers fulfil them.");
      Story story = new Story(console, cluster, topic, ordersPerSecond);
      List<Story.Outcome> outcomes = new ArrayList<>();
      OrderLedger ledger;
      try {
        story.begin();
        for (Scene scene : scenes) {
          outcomes.add(story.play(scene));
        }
        ledger = story.finish();
      } catch (CommandFailure e) {
        story.end();
        throw e;
      }
      boolean clean = checkMetrics(cluster.figures()) && ledger.verdict().isClean();
      return new Result(outcomes, ledger, story.timeline(), clean);
    } finally {
      topic.close();
    }
  }

  private boolean checkMetrics(List<NodeFigures> nodes) {
    long faults = nodes.stream().mapToLong(NodeFigures::faults).sum();
    long unclean = nodes.stream().mapToLong(NodeFigures::uncleanElections).sum();
    if (faults + unclean > 0) {
      console.note(
          "The nodes' metrics show "
              + faults
              + " internal errors and "
              + unclean
              + " unclean elections. That is a bug.");
    }
    return faults + unclean == 0;
  }
}

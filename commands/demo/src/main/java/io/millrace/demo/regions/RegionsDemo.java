package io.millrace.demo.regions;

import io.millrace.toolkit.Console;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.cluster.LinkedClusters;
import io.millrace.toolkit.process.Children;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/// Runs the [Scenario] on three new clusters.
public record RegionsDemo(Console console) {
  private static final List<String> SETTINGS =
      List.of("offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=3");

  /// @param directory null for a temporary one, which is deleted after an exact result or a signal
  /// @param onResult called before the clusters stop
  /// @return whether the result was exact
  public boolean run(@Nullable Path directory, Consumer<Scenario.Result> onResult)
      throws IOException, InterruptedException {
    Path root =
        directory == null
            ? Children.deleteOnExit(Files.createTempDirectory("millrace-regions"))
            : directory.toAbsolutePath().normalize();
    List<String> regions = Stream.of(Region.values()).map(Region::id).toList();
    var clusters = new LinkedClusters(console, root, regions, Region::roundTrip, SETTINGS);
    console.note("Starting the clusters " + String.join(", ", regions) + " in " + root + ".");
    boolean exact = false;
    try (var scenario = new Scenario(console, clusters)) {
      clusters.start();
      Scenario.Result result = scenario.run();
      onResult.accept(result);
      exact = result.isExact();
      return exact;
    } catch (KafkaException e) {
      throw Failures.of("demo", e);
    } finally {
      boolean wipe = exact && directory == null;
      if (!wipe) {
        Children.keep(root);
      }
      clusters.stop(wipe);
      if (wipe) {
        Files.delete(root);
      } else {
        console.note("Data and logs of the clusters: " + root);
      }
    }
  }
}

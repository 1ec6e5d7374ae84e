package io.millrace.demo.commerce;

import io.millrace.admin.text.ShellWords;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.process.Children;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Deploys the shop, runs the [Scenario] and stops the processes.
///
/// @param kafkaVersion of the Connect runtime
/// @param load the total time without a fault
public record CommerceDemo(
    Console console, String kafkaVersion, Set<Fault> faults, Duration load, int ordersPerSecond) {
  /// Stops the processes that an earlier run has kept.
  public static void stopKept(Console console, @Nullable Path directory) {
    if (directory == null || !Files.exists(directory.resolve(Example.CONFIG))) {
      throw CommandFailure.usage("--stop needs the --dir of a demo", "");
    }
    Deployment.stop(console, directory.toAbsolutePath());
  }

  /// @param directory null for a temporary one, which is deleted after an exact result or a signal
  /// @param keep leaves the processes running
  /// @param onResult called before the processes stop
  /// @return whether the result was exact
  public boolean run(@Nullable Path directory, boolean keep, Consumer<Result> onResult)
      throws IOException, InterruptedException {
    Path postgres = LocalPostgres.findPrograms();
    Example example = Example.fetch(console, kafkaVersion);
    Path root = createRoot(directory);
    console.note("Data and logs: " + root);
    boolean wipe = false;
    try {
      var deployment = new Deployment(console, root, postgres, example, ordersPerSecond);
      deployment.start();
      Result result = new Scenario(console, deployment).run(faults, load);
      onResult.accept(result);
      if (keep) {
        deployment.startCheckout();
        deployment.endpoints().forEach(console::note);
        console.note("Probe       " + deployment.startProbe());
        Children.release();
        console.note(
            "Stop it with: millrace demo commerce --stop --dir "
                + ShellWords.word(root.toString()));
      } else {
        Deployment.stop(console, root);
        wipe = directory == null && result.exact();
      }
      return result.exact();
    } finally {
      if (wipe) {
        Utils.delete(root.toFile());
      } else {
        Children.keep(root);
      }
    }
  }

  private static Path createRoot(@Nullable Path directory) throws IOException {
    if (directory == null) {
      return Children.deleteOnExit(Files.createTempDirectory("millrace-commerce"));
    }
    try (Stream<Path> entries = Files.list(Files.createDirectories(directory))) {
      if (entries.findAny().isPresent()) {
        throw CommandFailure.usage(directory + " is not empty", "name an empty or new directory");
      }
    }
    return directory.toRealPath();
  }
}

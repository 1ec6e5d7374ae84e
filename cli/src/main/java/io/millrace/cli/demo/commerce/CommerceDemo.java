package io.millrace.cli.demo.commerce;

import io.millrace.admin.text.ShellWords;
import io.millrace.cli.command.CommandFailure;
import io.millrace.cli.command.Console;
import io.millrace.cli.command.ExitCode;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.cli.demo.HtmlOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace demo commerce`.
@Command(
    name = "commerce",
    mixinStandardHelpOptions = true,
    description = {
      "Run a shop with PostgreSQL, CDC, Streams, OpenSearch and two regions, and kill its parts.",
      "Exits with 1 unless money, stock and orders agree in every store."
    })
public final class CommerceDemo implements Callable<Integer> {
  private final Console console;

  @Option(
      names = "--kill",
      split = ",",
      paramLabel = "PART",
      description = "${COMPLETION-CANDIDATES} (default: all, in this order).")
  List<Fault> faults = List.of(Fault.values());

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      description = "Total time of undisturbed load between the faults (default: 30).")
  int seconds = 30;

  @Option(names = "--orders-per-second", paramLabel = "N/S", description = "Default: 50.")
  int ordersPerSecond = 50;

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description = "For data and logs; kept afterwards (default: a temporary directory).")
  @Nullable Path directory;

  @Option(names = "--keep", description = "Leave everything running.")
  boolean keep;

  @Option(names = "--stop", description = "Stop the processes that --keep has left in --dir.")
  boolean stop;

  @Mixin HtmlOption html = new HtmlOption();
  @Mixin JsonOption json = new JsonOption();

  public CommerceDemo(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    Logging.forCommand(console.err());
    if (seconds < 1 || ordersPerSecond < 1) {
      throw CommandFailure.usage("--seconds and --orders-per-second must be 1 or more", "");
    }
    html.validate();
    try {
      return stop ? stopKept() : run();
    } catch (IOException e) {
      throw CommandFailure.failed(e.toString(), "");
    }
  }

  private int stopKept() {
    if (directory == null || !Files.exists(directory.resolve(Example.CONFIG))) {
      throw CommandFailure.usage("--stop needs the --dir of a demo", "");
    }
    Deployment.stop(console, directory.toAbsolutePath());
    return ExitCode.OK;
  }

  private int run() throws IOException, InterruptedException {
    Path postgres = LocalPostgres.findPrograms();
    Example example = Example.fetch(console);
    Path root = createRoot();
    console.note("Data and logs: " + root);
    var cleanup = new Thread(() -> Deployment.stop(console, root), "stop-demo");
    Runtime.getRuntime().addShutdownHook(cleanup);

    var deployment = new Deployment(console, root, postgres, example, ordersPerSecond);
    deployment.start();
    Result result =
        new Scenario(console, deployment).run(EnumSet.copyOf(faults), Duration.ofSeconds(seconds));
    if (json.wanted()) {
      console.json(result.toJson());
    } else {
      result.lines().forEach(console::line);
    }
    html.maybeWrite(result::page);

    if (keep) {
      deployment.startCheckout();
      deployment.endpoints().forEach(console::note);
      console.note(
          "Stop it with: millrace demo commerce --stop --dir " + ShellWords.word(root.toString()));
    } else {
      Deployment.stop(console, root);
      if (directory == null && result.exact()) {
        Utils.delete(root.toFile());
      }
    }
    Runtime.getRuntime().removeShutdownHook(cleanup);
    return result.exact() ? ExitCode.OK : ExitCode.FAILED;
  }

  private Path createRoot() throws IOException {
    if (directory == null) {
      return Files.createTempDirectory("millrace-commerce");
    }
    try (Stream<Path> entries = Files.list(Files.createDirectories(directory))) {
      if (entries.findAny().isPresent()) {
        throw CommandFailure.usage(directory + " is not empty", "name an empty or new directory");
      }
    }
    return directory.toRealPath();
  }
}

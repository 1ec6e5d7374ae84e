package io.millrace.cli.demo;

import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.cli.command.Version;
import io.millrace.demo.commerce.CommerceDemo;
import io.millrace.demo.commerce.Fault;
import io.millrace.demo.commerce.Result;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.concurrent.Callable;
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
public final class DemoCommerce implements Callable<Integer> {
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

  @Option(names = "--keep", description = "Leave everything running, and start `millrace probe`.")
  boolean keep;

  @Option(names = "--stop", description = "Stop the processes that --keep has left in --dir.")
  boolean stop;

  @Mixin HtmlOption html = new HtmlOption();
  @Mixin JsonOption json = new JsonOption();

  public DemoCommerce(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws InterruptedException {
    Logging.forCommand(console.err());
    if (seconds < 1 || ordersPerSecond < 1) {
      throw CommandFailure.usage("--seconds and --orders-per-second must be 1 or more", "");
    }
    html.validate();
    if (stop) {
      CommerceDemo.stopKept(console, directory);
      return ExitCode.OK;
    }
    var demo =
        new CommerceDemo(
            console,
            Version.kafka(),
            EnumSet.copyOf(faults),
            Duration.ofSeconds(seconds),
            ordersPerSecond);
    try {
      return demo.run(directory, keep, this::present) ? ExitCode.OK : ExitCode.FAILED;
    } catch (IOException e) {
      throw CommandFailure.failed(e.toString(), "");
    }
  }

  private void present(Result result) {
    if (json.wanted()) {
      console.json(result.toJson());
    } else {
      result.lines().forEach(console::line);
    }
    html.maybeWrite(result::page);
  }
}

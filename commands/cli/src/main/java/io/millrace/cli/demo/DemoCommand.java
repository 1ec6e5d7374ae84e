package io.millrace.cli.demo;

import io.millrace.cli.command.JsonOption;
import io.millrace.cli.command.Logging;
import io.millrace.demo.failover.DemoPage;
import io.millrace.demo.failover.FailoverDemo;
import io.millrace.demo.failover.OrderLedger;
import io.millrace.demo.failover.Scene;
import io.millrace.demo.failover.Story;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace demo`.
@Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    description = {
      "Send orders through three brokers while nodes fail, and verify that none is lost.",
      "Exits with 1 if an acknowledged order is missing, duplicated or out of order."
    })
public final class DemoCommand implements Callable<Integer> {
  private static final int EXAMPLES = 5;

  private final Console console;

  @Option(
      names = {"-s", "--scene"},
      split = ",",
      paramLabel = "SCENE",
      description = "${COMPLETION-CANDIDATES} (default: all, in this order).")
  List<Scene> scenes = List.of(Scene.values());

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description = "The cluster's directory; kept afterwards (default: a temporary directory).")
  @Nullable Path directory;

  @Option(
      names = "--orders-per-second",
      paramLabel = "N/S",
      defaultValue = "100",
      description = "For each of the three partitions (default: ${DEFAULT-VALUE}).")
  int ordersPerSecond;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A property of every node. Repeatable.")
  List<String> assignments = List.of();

  @Mixin HtmlOption html = new HtmlOption();
  @Mixin JsonOption json = new JsonOption();

  public DemoCommand(Console console) {
    this.console = console;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Logging.forCommand(console.err());
    if (ordersPerSecond < 1) {
      throw CommandFailure.usage("--orders-per-second " + ordersPerSecond, "allowed: 1 or more");
    }
    html.validate();
    var demo = new FailoverDemo(console, scenes, ordersPerSecond, assignments);
    return demo.run(directory, this::present) ? ExitCode.OK : ExitCode.FAILED;
  }

  private void present(FailoverDemo.Result result) {
    report(result.outcomes(), result.ledger());
    html.maybeWrite(() ->
        DemoPage.of(
            account(result.ledger().verdict()),
            result.clean(),
            result.outcomes(),
            result.timeline()));
  }

  private void report(List<Story.Outcome> outcomes, OrderLedger ledger) {
    OrderLedger.Verdict verdict = ledger.verdict();
    if (json.wanted()) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put(
          "scenes",
          outcomes.stream()
              .map(outcome ->
                  Json.object(
                      "scene", outcome.scene(),
                      "node", outcome.node(),
                      "gap_ms", Arrays.stream(outcome.gapMs()).boxed().toList()))
              .toList());
      result.put("acknowledged", verdict.acknowledged());
      result.put("arrived", verdict.arrived());
      result.put("lost", verdict.lost());
      result.put("twice", verdict.twice());
      result.put("invented", verdict.invented());
      result.put("disordered", verdict.disordered());
      result.put("unacknowledged", verdict.unacknowledged());
      console.json(result);
      return;
    }
    for (Story.Outcome outcome : outcomes) {
      console.line(
          outcome.scene().title()
              + ": gaps "
              + Arrays.toString(outcome.gapMs())
              + " ms by partition");
    }
    console.line(account(verdict));
    if (verdict.lost() > 0) {
      console.line("Missing, for example: " + ledger.examples(EXAMPLES));
    }
    console.line(
        verdict.isClean()
            ? "Every acknowledged order arrived exactly once and in order."
            : "That is a bug. Please report it with the nodes' output.");
  }

  private static String account(OrderLedger.Verdict verdict) {
    return verdict.acknowledged()
        + " orders acknowledged, "
        + verdict.arrived()
        + " arrived, "
        + verdict.lost()
        + " lost, "
        + verdict.twice()
        + " twice, "
        + verdict.disordered()
        + " out of order, "
        + verdict.invented()
        + " invented"
        + (verdict.unacknowledged() == 0
            ? "."
            : "; " + verdict.unacknowledged() + " were never acknowledged.");
  }
}

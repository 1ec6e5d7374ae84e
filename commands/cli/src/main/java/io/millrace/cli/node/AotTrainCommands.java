package io.millrace.cli.node;

import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.load.LoadRun;
import io.millrace.toolkit.load.client.LoadShape;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace aot-train-commands`: runs the common commands against a node, for the AOT cache of
/// those that are no node themselves; and gives the node something to do meanwhile.
@Command(name = "aot-train-commands", hidden = true)
public final class AotTrainCommands implements Callable<Integer> {
  /// Some batches of each partition.
  private static final int RECORDS = 2_000;

  /// Enough requests of one record for the nodes' JVM to optimize their path.
  private static final LoadShape LOAD = new LoadShape(100, 48, 24, 1_000);

  /// Frequent commits, so that the transaction and group coordinators get many requests.
  private static final LoadShape CHECKOUT = LoadShape.checkout(2, 6, 250, 10);

  private static final int LOAD_RATE = 2_000;
  private static final int CHECKOUT_RATE = 50;
  private static final int LOAD_SECONDS = 5;
  private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(20);

  /// Runs a command line as a process of its own would.
  @FunctionalInterface
  public interface Runner {
    int run(Console console, String... words);
  }

  private final Console console;
  private final Runner runner;

  @Parameters(description = "Where the node listens.")
  String at = "";

  public AotTrainCommands(Console console, Runner runner) {
    this.console = console;
    this.runner = runner;
  }

  @Option(
      names = "--replicated",
      description = "Run a short load, print a line, and write the input to three replicas.")
  boolean replicated;

  @Override
  public Integer call() {
    return replicated ? writeWhatComes() : usual();
  }

  private int writeWhatComes() {
    load(LOAD, LOAD_RATE);
    load(CHECKOUT, CHECKOUT_RATE);
    console.line("loaded");
    console.flush();
    command(
        "", "topic", "create", "replicated", "-p", "6", "-c", "min.insync.replicas=2", "-b", at);
    try (ScheduledExecutorService beside = Executors.newScheduledThreadPool(2)) {
      // A leader that loses its partition under load truncates its log.
      var _ =
          beside.scheduleWithFixedDelay(
              () -> command("", "partition", "elect", "-b", at), 0, 1, TimeUnit.SECONDS);
      // A consumer asks each new leader where the former epoch ends.
      beside.execute(() -> command("", "consume", "replicated", "--idle-timeout", "3", "-b", at));
      run(console.in(), "produce", "replicated", "-K", ":", "-X", "linger.ms=0", "-b", at);
    }
    command("", "quorum", "describe", "-b", at);
    consume("replicated", "consumer", 1);
    return ExitCode.OK;
  }

  /// The topic stays: its deletion would add 800 classes to the cache, and so to every start.
  private void load(LoadShape shape, int rate) {
    var load = new LoadRun(Map.of("bootstrap.servers", at), shape, "load-", LOAD_TIMEOUT);
    try {
      load.createTopic(LoadRun.DEFAULT_REPLICAS, Map.of());
      load.connect(1);
      console.note(load.run(rate, LOAD_SECONDS).description());
    } catch (CommandFailure e) {
      console.failure(e);
    } finally {
      load.stop();
    }
  }

  private int usual() {
    command("", "topic", "list", "-b", at);
    command("", "topic", "create", "train", "-p", "6", "-b", at);
    command(records(), "produce", "train", "-K", ":", "-b", at);
    consume("train", "classic", RECORDS);
    consume("train", "consumer", RECORDS);
    command("", "group", "describe", "train-consumer", "-b", at);
    command("", "config", "describe", "topic", "train", "-b", at);
    command("", "topic", "describe", "train", "-b", at);
    command("", "cluster", "--help");
    return ExitCode.OK;
  }

  private void consume(String topic, String protocol, int records) {
    command(
        "",
        "consume",
        topic,
        "--json",
        "--from-beginning",
        "-n",
        "" + records,
        "-g",
        "train-" + protocol,
        "--group-protocol",
        protocol,
        "--idle-timeout",
        "30",
        "-b",
        at);
  }

  private void command(String input, String... words) {
    run(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), words);
  }

  /// A command that fails, for want of time on a busy machine, leaves a cache that knows fewer
  /// classes: no reason to have none. It is said in the log of the run.
  private void run(InputStream input, String... words) {
    int status =
        runner.run(Console.to(input, OutputStream.nullOutputStream(), console.err()), words);
    if (status != ExitCode.OK) {
      console.note("millrace " + String.join(" ", words) + " ended with " + status);
    }
  }

  private static String records() {
    var lines = new StringBuilder();
    for (int i = 0; i < RECORDS; i++) {
      lines.append("key-").append(i % 100).append(":{\"number\":").append(i).append("}\n");
    }
    return lines.toString();
  }
}

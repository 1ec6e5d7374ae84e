package io.millrace.demo.commerce;

import io.millrace.admin.text.ShellWords;
import io.millrace.connect.worker.WorkerDirectory;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.OwnerFile;
import io.millrace.toolkit.cluster.LocalCluster;
import io.millrace.toolkit.process.FreePorts;
import io.millrace.toolkit.process.Launcher;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The demo's servers and services. Links, workers and captures are set up with the commands that a
/// user would type.
final class Deployment {
  static final String TOPIC = "shop.events";

  private static final String PRIMARY = "eu";
  private static final String STANDBY = "us";
  private static final String WORKER = "worker";
  private static final String APPLICATION = "application";
  private static final String CHECKOUT = "checkout";
  private static final String OPENSEARCH = "opensearch";
  private static final int BROKERS = 3;
  private static final Duration DOWNTIME = Duration.ofSeconds(1);
  private static final String AUDIT_SECONDS = "120";

  /// Small internal topics, and a quick hand-over from a killed share consumer.
  private static final List<String> NODE_SETTINGS =
      List.of(
          "offsets.topic.num.partitions=3",
          "transaction.state.log.num.partitions=3",
          "share.coordinator.state.topic.num.partitions=3",
          "group.initial.rebalance.delay.ms=0",
          "group.share.min.heartbeat.interval.ms=1000",
          "group.share.heartbeat.interval.ms=1000",
          "group.share.min.record.lock.duration.ms=10000",
          "group.share.record.lock.duration.ms=10000",
          "group.share.min.session.timeout.ms=10000",
          "group.share.session.timeout.ms=10000");

  private final Console console;
  private final Path root;
  private final Processes processes;
  private final LocalPostgres postgres;
  private final Example example;
  private final int ordersPerSecond;
  private final int openSearchPort;
  private String region = PRIMARY;

  Deployment(
      Console console, Path root, Path postgresPrograms, Example example, int ordersPerSecond)
      throws IOException {
    List<Integer> ports = FreePorts.choose(2);
    this.console = console;
    this.root = root;
    this.processes = new Processes(root);
    this.postgres = new LocalPostgres(postgresPrograms, processes, ports.getFirst());
    this.example = example;
    this.ordersPerSecond = ordersPerSecond;
    this.openSearchPort = ports.getLast();
  }

  /// Stops all that runs in a demo's directory.
  static void stop(Console console, Path root) {
    try {
      new Processes(root).stopAll();
      for (String name : List.of(STANDBY, PRIMARY)) {
        if (Files.isDirectory(root.resolve(name))) {
          LocalCluster.in(console, root.resolve(name)).stop();
        }
      }
    } catch (IOException | InterruptedException e) {
      throw CommandFailure.failed("cannot stop the demo in " + root + ": " + e, "");
    }
  }

  void start() throws IOException, InterruptedException {
    console.note(
        "Starting PostgreSQL, OpenSearch, three brokers in region eu and one in region us.");
    processes.start(
        OPENSEARCH, example.openSearchCommand(root.resolve(OPENSEARCH), openSearchPort));
    postgres.create();
    postgres.start();
    example.compile(processes);
    processes.awaitReady(OPENSEARCH, this::openSearchListens);
    LocalCluster.start(console, root.resolve(PRIMARY), BROKERS, NODE_SETTINGS);
    startWorker();
    List<String> standbySettings = new ArrayList<>(NODE_SETTINGS);
    standbySettings.add("link.remote." + PRIMARY + ".bootstrap.servers=" + bootstrap());
    LocalCluster.start(console, root.resolve(STANDBY), 1, standbySettings);
    writeConfig();
    processes.run("setup", example.command("setup"));
    // The Streams group is left out: its offsets are valid only together with its regional state.
    millrace(
        STANDBY,
        "link",
        "create",
        PRIMARY,
        "--topics",
        TOPIC,
        "--groups",
        "commerce-indexer,commerce-notifier,commerce-payments",
        "--execute");
    startApplication();
    startCapture();
    startCheckout();
  }

  /// Of the active region.
  String bootstrap() {
    return cluster(region).bootstrap();
  }

  /// Kills a part, and then starts it again or fails over.
  void inject(Fault fault) throws IOException, InterruptedException {
    switch (fault) {
      case BROKER -> {
        cluster(region).kill(1);
        Thread.sleep(DOWNTIME);
        cluster(region).restart(1);
      }
      case WORKER -> {
        processes.kill(WORKER);
        startWorker();
      }
      case DATABASE -> {
        processes.kill(LocalPostgres.NAME);
        Thread.sleep(DOWNTIME);
        postgres.start();
      }
      case APPLICATION -> {
        processes.kill(APPLICATION);
        startApplication();
      }
      case REGION -> failOver();
    }
  }

  private void failOver() throws IOException, InterruptedException {
    for (int id = 1; id <= BROKERS; id++) {
      cluster(PRIMARY).kill(id);
    }
    processes.kill(WORKER);
    processes.kill(APPLICATION);
    region = STANDBY;
    startWorker();
    millrace(STANDBY, "link", "failover", PRIMARY, "--execute");
    postgres.dropSlot(console, "millrace_shop");
    writeConfig();
    startApplication();
    startCapture();
  }

  void startCheckout() {
    processes.start(CHECKOUT, example.command(CHECKOUT));
  }

  /// Returns the URL of its metrics.
  String startProbe() throws IOException {
    String listener = "127.0.0.1:" + FreePorts.choose(1).getFirst();
    processes.start(
        "probe", Launcher.millrace(List.of("probe", "-b", bootstrap(), "--listener", listener)));
    return "http://" + listener + "/metrics";
  }

  /// Stops the checkout, and compares the stores once they have caught up.
  Result.Audit audit() throws IOException, InterruptedException {
    processes.kill(CHECKOUT);
    String name = "audit-" + region;
    processes.exitCode(name, example.command("audit", AUDIT_SECONDS));
    for (String line : Files.readAllLines(processes.log(name))) {
      if (line.startsWith("{")) {
        return Result.Audit.parse(region, line);
      }
    }
    throw processes.find(name).failure("failed");
  }

  List<String> endpoints() {
    return List.of(
        "Kafka       " + bootstrap(),
        "PostgreSQL  " + postgres.url() + ", password in " + postgres.passwordFile(),
        "OpenSearch  http://127.0.0.1:" + openSearchPort,
        "Capture     millrace cdc status --dir " + ShellWords.word(worker().path().toString()));
  }

  private LocalCluster cluster(String name) {
    return LocalCluster.in(console, root.resolve(name));
  }

  private WorkerDirectory worker() {
    return new WorkerDirectory(root.resolve("connect-" + region));
  }

  private void startWorker() {
    processes.start(
        WORKER,
        Launcher.millrace(
            List.of(
                "connect",
                "start",
                "-b",
                bootstrap(),
                "--dir",
                worker().path().toString(),
                "--listener",
                "127.0.0.1:0",
                "--plugin",
                LocalPostgres.NAME)));
  }

  private void startCapture() throws IOException, InterruptedException {
    processes.awaitReady(WORKER, () -> worker().running().isPresent());
    millrace(
        region,
        "cdc",
        "add",
        postgres.url(),
        "--outbox",
        "--name",
        "shop",
        "--password-file",
        postgres.passwordFile().toString(),
        "--dir",
        worker().path().toString());
  }

  private void startApplication() {
    processes.start(
        APPLICATION, example.command("totals", "indexer", "notifier", "payments", "pruner"));
  }

  private void millrace(String cluster, String... arguments)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(List.of(arguments));
    words.addAll(List.of("-b", cluster(cluster).bootstrap(), "--timeout", "60"));
    console.note("  millrace " + ShellWords.of(words));
    processes.run(arguments[0], Launcher.millrace(words));
  }

  private void writeConfig() throws IOException {
    OwnerFile.write(
        root.resolve(Example.CONFIG),
        String.join(
            "\n",
            "kafka.bootstrap.servers=" + bootstrap(),
            "standby.bootstrap.servers=" + cluster(STANDBY).bootstrap(),
            "database.url=jdbc:postgresql://" + postgres.address(),
            "database.user=" + LocalPostgres.USER,
            "database.password=" + postgres.password(),
            "opensearch.url=http://127.0.0.1:" + openSearchPort,
            "instance.id=demo",
            "state.dir=streams-" + region,
            "orders.per.second=" + ordersPerSecond));
  }

  private boolean openSearchListens() {
    try (var _ = new Socket("127.0.0.1", openSearchPort)) {
      return true;
    } catch (IOException _) {
      return false;
    }
  }
}

package io.millrace.cli.connect;

import io.millrace.admin.plan.Review;
import io.millrace.cli.client.ClientOptions;
import io.millrace.cli.command.PlanOutput;
import io.millrace.cli.command.Version;
import io.millrace.connect.worker.ConnectRisks;
import io.millrace.connect.worker.ConnectRuntime;
import io.millrace.connect.worker.Plugins;
import io.millrace.connect.worker.WorkerDirectory;
import io.millrace.connect.worker.WorkerProperties;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Poll;
import io.millrace.toolkit.client.Brokers;
import io.millrace.toolkit.client.DeadlineAdmin;
import io.millrace.toolkit.input.NodeProperties;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `millrace connect start`.
@Command(
    name = "start",
    description = "Run a Kafka Connect worker for the cluster, until Ctrl-C or SIGTERM.")
final class ConnectStart extends WorkerCommand {
  private static final Duration JOIN_TIMEOUT = Duration.ofMinutes(10);

  @Option(
      names = "--plugin",
      paramLabel = "PLUGIN",
      description =
          "GROUP:ARTIFACT:VERSION, a directory, a jar, postgresql or mariadb. Repeatable (default: the last two).")
  List<String> plugins = List.of("postgresql", "mariadb");

  @Option(
      names = "--runtime",
      paramLabel = "VERSION|DIR",
      description = "A Kafka version, or a directory with its jars (default: ${DEFAULT-VALUE}).")
  String runtime = Version.kafka();

  @Option(
      names = "--listener",
      paramLabel = "HOST:PORT",
      description =
          "The REST API, for the user in DIR/secrets/rest-credentials (default: 127.0.0.1:8083).")
  @Nullable String listener;

  @Option(
      names = {"-c", "--config"},
      paramLabel = "FILE",
      description = "A file of worker properties.")
  @Nullable Path file;

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A worker property; overrides the file. Repeatable.")
  List<String> assignments = List.of();

  @Mixin ClientOptions client = new ClientOptions();

  ConnectStart(Console console) {
    super(console);
  }

  @Override
  protected int run() throws IOException, InterruptedException {
    Map<String, String> overrides = overrides();
    PlanOutput.print(console, Review.of(ConnectRisks.ofWorker(overrides)));
    Map<String, Object> config = clientConfig(overrides);
    int brokers = registeredBrokers(config);
    Deadline.current().lift();

    WorkerDirectory home = directory();
    try (var _ = home.lock()) {
      Plugins installed = Plugins.install(console, plugins, home);
      Map<String, String> connection = WorkerProperties.connection(config);
      home.kafkaProperties().write(connection);
      home.restCredentials().require(overrides);
      var worker =
          ConnectRuntime.start(
              ConnectRuntime.locate(console, runtime),
              installed,
              WorkerProperties.of(connection, brokers, home, installed, overrides));
      if (!Poll.until(JOIN_TIMEOUT, worker::isReady)) {
        throw CommandFailure.failed(
            "the worker has not joined its group", "see its log, and millrace health");
      }
      home.markReady(worker.url());
      console.note("millrace: Connect worker ready at " + worker.url());
      worker.awaitStop();
    }
    return ExitCode.OK;
  }

  private Map<String, String> overrides() {
    Map<String, String> overrides =
        new TreeMap<>(file == null ? Map.of() : NodeProperties.read(file));
    NodeProperties.override(overrides, assignments);
    if (listener != null) {
      if (!listener.matches("[^/]+:\\d{1,5}")) {
        throw CommandFailure.usage("--listener " + listener, "expected HOST:PORT");
      }
      overrides.put("listeners", "http://" + listener);
    }
    overrides.putIfAbsent("listeners", "http://127.0.0.1:8083");
    return overrides;
  }

  /// Connection properties among the worker's properties take precedence. Otherwise the worker and
  /// its tasks could use different clusters.
  private Map<String, Object> clientConfig(Map<String, String> overrides) {
    Map<String, String> own = WorkerProperties.connection(new HashMap<>(overrides));
    String bootstrap = own.get("bootstrap.servers");
    Map<String, Object> config =
        bootstrap == null ? client.connect() : client.connect(bootstrap, "the worker's properties");
    config.putAll(own);
    return config;
  }

  private static int registeredBrokers(Map<String, Object> config) {
    try (Admin admin = DeadlineAdmin.create(config)) {
      return Brokers.registered("cluster", admin).size();
    }
  }
}

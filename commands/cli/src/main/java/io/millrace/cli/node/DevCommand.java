package io.millrace.cli.node;

import io.millrace.cli.command.Logging;
import io.millrace.cli.environment.KafkaEnvironment;
import io.millrace.console.WebConsole;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.DataHome;
import io.millrace.toolkit.input.NodeProperties;
import io.millrace.toolkit.input.TextInput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `millrace dev`: one node for development, no configuration, on this machine only.
@Command(
    name = "dev",
    mixinStandardHelpOptions = true,
    description = {
      "Run one node for development on 127.0.0.1, reachable from this machine only.",
      "Data is kept between runs."
    })
public final class DevCommand implements Callable<Integer>, PlainStart.Options {
  /// The controller listens this far above the node's port, as in `cluster start`.
  static final int CONTROLLER_PORT_OFFSET = 100;

  /// And the web console with the metrics this far.
  static final int METRICS_PORT_OFFSET = 200;

  private final Console console;

  @Option(
      names = {"-p", "--port"},
      paramLabel = "PORT",
      description =
          "The client port; the controller uses PORT+100, the console PORT+200 (default: 9092).")
  int port = 9092;

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description = "The data directory (default: ~/.local/share/millrace/dev).")
  @Nullable Path dir;

  @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A broker property. Repeatable.")
  List<String> assignments = new ArrayList<>();

  @Option(
      names = "--secure",
      description = {
        "Enable TLS, passwords and ACLs, and print client settings.",
        "Uses a separate data directory (default: ~/.local/share/millrace/dev-secure)."
      })
  boolean secure;

  @Option(
      names = "--tier",
      description = "Enable tiered storage in the folder DIR-tier, and print example commands.")
  boolean tier;

  public DevCommand(Console console) {
    this.console = console;
  }

  @Override
  public boolean accept(String option, String value) {
    switch (option) {
      case "-p", "--port" -> port = Integer.parseInt(value);
      case "-d", "--dir" -> dir = Path.of(value);
      case "--set" -> assignments.add(value);
      default -> {
        return false;
      }
    }
    return true;
  }

  @Override
  public Integer call() {
    Logging.forDevelopment(console.err());
    for (String warning : KafkaEnvironment.unusedWarning(System.getenv())) {
      console.note("millrace: " + warning);
    }
    if (secure) {
      return runSecure();
    }
    Path data = (dir == null ? DataHome.resolve("dev") : dir).toAbsolutePath().normalize();
    Map<String, String> properties =
        NodeProperties.local(1, port, port + CONTROLLER_PORT_OFFSET, data);
    serveWeb(properties);
    useTier(properties, data);
    SecureDev.requireNone(data);
    WebConsole.Token token = WebConsole.Token.of(KafkaPrincipal.ANONYMOUS);
    return NodeProcess.run(
        console, properties, new FormatChoices(), token, _ -> ready(properties, "", token));
  }

  private int runSecure() {
    Path home = (dir == null ? DataHome.resolve("dev-secure") : dir).toAbsolutePath().normalize();
    SecureDev node = new SecureDev(home, port);
    Map<String, String> properties = node.prepare();
    serveWeb(properties);
    useTier(properties, home);
    WebConsole.Token token = WebConsole.Token.of(SecureDev.PRINCIPAL);
    return NodeProcess.run(
        console,
        properties,
        node.format(),
        token,
        _ -> {
          node.announce(console);
          ready(properties, ", with TLS and passwords,", token);
          node.settings(at()).forEach(console::line);
          console.flush();
        });
  }

  /// One address has the console and the metrics.
  private void serveWeb(Map<String, String> properties) {
    String address = "127.0.0.1:" + (port + METRICS_PORT_OFFSET);
    properties.put("metrics.listener", address);
    properties.put("console.listener", address);
    properties.put("console.cluster.name", "dev");
    properties.put("audit.log.file", Path.of(properties.get("log.dirs"), "audit.log").toString());
    NodeProperties.override(properties, assignments);
  }

  /// Once the folder has been used, topics may depend on it: it stays in use without `--tier`.
  private void useTier(Map<String, String> properties, Path data) {
    Path folder = Path.of(data + "-tier");
    if (tier) {
      try {
        Files.createDirectories(folder);
      } catch (IOException e) {
        throw CommandFailure.failed(
            "cannot create " + folder + ": " + TextInput.reason(e),
            "specify another directory with --dir");
      }
    }
    if (Files.isDirectory(folder)) {
      properties.putIfAbsent("tier.store", "file:" + folder);
      properties.putIfAbsent("remote.log.manager.task.interval.ms", "1000");
      properties.putIfAbsent("log.retention.check.interval.ms", "1000");
      properties.putIfAbsent("rlmm.config.remote.log.metadata.topic.num.partitions", "1");
    }
  }

  private void showTier(Map<String, String> properties) {
    console.line("Remote storage: " + properties.get("tier.store"));
    console.line(
        "Try:  ./millrace topic create history -c remote.storage.enable=true -c segment.bytes=1048576 -c local.retention.bytes=1"
            + at());
    console.line("      seq 500000 | ./millrace produce history" + at());
    console.line("      ./millrace tier status" + at());
    console.line("      ./millrace consume history --from-beginning -n 3" + at());
  }

  private void ready(Map<String, String> properties, String how, WebConsole.Token token) {
    console.line(
        String.format(
            Locale.ROOT,
            "Millrace is ready on 127.0.0.1:%d%s after %.2f s. Ctrl-C ends it.",
            port,
            how,
            secondsSinceStart()));
    console.line("Data: " + properties.get("log.dirs"));
    String pages = properties.getOrDefault("console.listener", "");
    if (!pages.isEmpty()) {
      console.line("Console: http://" + pages + "/#token=" + token.token());
    }
    console.line("Metrics: http://" + properties.get("metrics.listener") + "/metrics");
    if (tier) {
      showTier(properties);
    } else {
      console.line("Try:  echo 'hello' | ./millrace produce greetings" + at());
      console.line("      ./millrace consume greetings --from-beginning" + at());
    }
    console.flush();
  }

  private String at() {
    return port == 9092 ? "" : " -b 127.0.0.1:" + port;
  }

  /// From the launcher's exec of this JVM where it says when that was, else from the process's
  /// start.
  private static double secondsSinceStart() {
    String exec = System.getProperty("millrace.exec", "");
    double now = System.currentTimeMillis() / 1e3;
    if (exec.matches("\\d+[.,]\\d+")) {
      return now - Double.parseDouble(exec.replace(',', '.'));
    }
    Instant start = ProcessHandle.current().info().startInstant().orElseGet(Instant::now);
    return now - start.toEpochMilli() / 1e3;
  }
}

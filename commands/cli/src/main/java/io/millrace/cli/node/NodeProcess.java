package io.millrace.cli.node;

import io.millrace.admin.report.NodeVersion;
import io.millrace.cli.command.Logging;
import io.millrace.cli.command.Version;
import io.millrace.cli.logging.ProcessLoggers;
import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.console.WebConsole;
import io.millrace.export.Exports;
import io.millrace.export.jmx.JmxOptions;
import io.millrace.export.jmx.JmxView;
import io.millrace.server.FormatOptions;
import io.millrace.server.Node;
import io.millrace.server.NodeStartException;
import io.millrace.server.NodeView;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// This process as a node: starts it, waits until it serves, and closes it cleanly on SIGTERM or
/// SIGINT, which ends the process with status 0.
final class NodeProcess {

  private static final Logger LOG = LoggerFactory.getLogger(NodeProcess.class);

  private NodeProcess() {}

  /// Runs a node until the process is told to end, or the node ends by itself.
  ///
  /// @param token by which the web console lets visitors in; null for users and passwords
  /// @param whenReady called once the node serves
  /// @return an exit status, where the node ended by itself
  /// @throws CommandFailure if it cannot start as configured
  static int run(
      Console console,
      Map<String, String> properties,
      FormatChoices format,
      WebConsole.@Nullable Token token,
      Consumer<Node> whenReady) {
    Node node = start(properties, format);
    WebConsole pages = serveConsole(node, token);
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(
                () -> {
                  if (pages != null) {
                    pages.close();
                  }
                  close(console, node);
                },
                "shutdown"));
    try {
      if (node.awaitReady()) {
        whenReady.accept(node);
        HeapWatch.start(NodeProcess::haltExhausted);
        CodecCheck.begin();
      }
      @Nullable Throwable fault = node.awaitEnd();
      return fault == null ? ExitCode.OK : ExitCode.FAILED;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return ExitCode.FAILED;
    }
  }

  /// Null where the configuration names no address for it.
  static @Nullable WebConsole serveConsole(Node node, WebConsole.@Nullable Token token) {
    NodeView view = node.view();
    if (view.config().console().listener().isEmpty()) {
      return null;
    }
    try {
      return WebConsole.open(view, () -> NodeVersion.CURRENT.version(), token);
    } catch (IOException e) {
      node.close();
      throw new CommandFailure(
          ExitCode.FAILED,
          "the console cannot be served: " + e.getMessage(),
          "set console.listener to another address, or remove it",
          e);
    }
  }

  /// A clean close would need memory. What was acknowledged is in the logs, and the next start
  /// recovers them.
  private static void haltExhausted() {
    try {
      System.err.println(
          "millrace: out of heap memory, the node exits (raise -Xmx in MILLRACE_OPTS)");
    } finally {
      Runtime.getRuntime().halt(ExitCode.FAILED);
    }
  }

  /// Starts a node; it need not serve yet.
  ///
  /// @throws CommandFailure naming everything that is wrong
  static Node start(Map<String, String> properties, FormatChoices format) {
    Preloading.begin();
    try {
      NodeConfig config = NodeConfig.parse(properties, Map.of(), StoredNodeIds::in);
      Logging.shape(config.properties(), config.nodeId());
      new DirectoryAdvice().on(config.logDirs()).forEach(LOG::warn);
      Exports exports = exports(config);
      if (exports.wanted()) {
        ProcessLoggers.ofThisProcess().copyTo(exports::line);
        exports.startSenders();
      }
      JmxView jmx = new JmxView(new JmxOptions(System.getProperties()));
      FirstStart first = format.firstStart;
      FormatOptions options =
          first == null ? format.options() : first.options(config, format.options());
      KnownData known = format.knownData;
      if (known != null) {
        known.check(config, options);
      }
      Node node = Node.start(config, options, List.of(exports, jmx));
      if (known != null) {
        known.record(config);
      }
      if (first != null) {
        first.record(config);
      }
      exports.startMetrics(node.view());
      jmx.publish(node.view(), Version::kafka);
      return node;
    } catch (InvalidConfiguration e) {
      throw new CommandFailure(ExitCode.USAGE, String.valueOf(e.getMessage()), "", e);
    } catch (NodeStartException e) {
      String problems = String.join("\n", e.problems());
      throw new CommandFailure(ExitCode.FAILED, "the node cannot start: " + problems, "", e);
    }
  }

  /// Where the node sends logs and metrics.
  ///
  /// @throws CommandFailure where the configuration does not say it well enough
  static Exports exports(NodeConfig config) {
    try {
      return Exports.of(config);
    } catch (KafkaException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "logs and metrics cannot be sent: " + e.getMessage(),
          "correct or remove the export.* settings",
          e);
    }
  }

  /// The node's listeners in words, such as `PLAINTEXT:9092 CONTROLLER:9093`.
  static String describe(Node node) {
    return node.ports().entrySet().stream()
        .map(entry -> entry.getKey().value() + ":" + entry.getValue())
        .collect(Collectors.joining(" "));
  }

  /// Runs as a shutdown hook. The JVM would report the signal (143, 130); a node that closed
  /// cleanly ends with 0 instead.
  private static void close(Console console, Node node) {
    node.close();
    console.flush();
    try {
      if (node.awaitEnd() == null) {
        Runtime.getRuntime().halt(ExitCode.OK);
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}

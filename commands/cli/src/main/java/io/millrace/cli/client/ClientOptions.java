package io.millrace.cli.client;

import io.millrace.admin.change.ClientConsent;
import io.millrace.admin.config.SettingUnits;
import io.millrace.cli.node.RunningNodes;
import io.millrace.cli.profile.Profile;
import io.millrace.cli.profile.Profiles;
import io.millrace.security.TlsProperties;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Deadline;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.client.CertificateFailures;
import io.millrace.toolkit.client.Failures;
import io.millrace.toolkit.client.PortProbe;
import io.millrace.toolkit.input.NodeProperties;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// How a command reaches the cluster; the same options everywhere.
public final class ClientOptions {
  private static final int DEFAULT_TIMEOUT_SECONDS = 15;
  private static final int MAX_TIMEOUT_SECONDS = 2_000_000;
  private static final List<String> CLIENT_TIMEOUTS =
      List.of("default.api.timeout.ms", "delivery.timeout.ms", "max.block.ms");

  @Option(
      names = {"-b", "--bootstrap-server"},
      paramLabel = "HOST:PORT,...",
      description =
          "Bootstrap servers (default: $MILLRACE_BOOTSTRAP, else the default profile, else"
              + " 127.0.0.1:9092).")
  String bootstrap = "";

  @Option(
      names = "--profile",
      paramLabel = "NAME",
      description = "A profile created with `millrace profile set`.")
  @Nullable String profile;

  @Option(
      names = "--command-config",
      paramLabel = "FILE",
      description = {
        "A file of Kafka client properties, e.g. security.protocol.",
        "Those of a running `millrace dev --secure` are found automatically."
      })
  @Nullable Path file;

  @Option(
      names = "-X",
      paramLabel = "KEY=VALUE",
      description = "A Kafka client property; overrides the file. Repeatable.")
  Map<String, String> properties = Map.of();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "Fail after this long without progress (default: 15).")
  @Nullable Integer timeoutSeconds;

  @Spec(Spec.Target.MIXEE)
  @Nullable CommandSpec command;

  private Profile profiled = new Profile("", "", Map.of());
  private @Nullable Path nodeFile;
  private volatile UnaryOperator<CommandFailure> explanation = UnaryOperator.identity();

  /// For a command that connects to several clusters.
  public static ClientOptions ofProfile(String profile, int timeoutSeconds) {
    var options = new ClientOptions();
    options.profile = profile;
    options.timeoutSeconds = timeoutSeconds;
    options.resolve();
    return options;
  }

  /// Connects like this broker if nothing else names a cluster, as on the broker's own host.
  public void defaultToNode(@Nullable Path serverProperties) {
    nodeFile = serverProperties;
  }

  /// Properties for a client of Kafka's, once at least one bootstrap server accepts a connection: a
  /// client of Kafka's would retry for its whole timeout where nobody listens.
  ///
  /// @throws CommandFailure if none does
  public Map<String, Object> connect() {
    if (timeoutSeconds() < 1 || timeoutSeconds() > MAX_TIMEOUT_SECONDS) {
      throw CommandFailure.usage(
          "--timeout " + timeoutSeconds, "allowed: 1 to " + MAX_TIMEOUT_SECONDS + " seconds");
    }
    resolve();
    Map<String, Object> config = new HashMap<>();
    config.put("client.id", "millrace-cli");
    config.put("request.timeout.ms", timeoutSeconds() * 1_000);
    config.put("default.api.timeout.ms", timeoutSeconds() * 1_000);
    config.put("enable.metrics.push", "false");
    if (nothingSaysHow()) {
      Path found = RunningNodes.ofUser().settings(bootstrap);
      if (found != null) {
        config.putAll(NodeProperties.read(found));
      }
    }
    if (!profiled.commandConfig().isEmpty()) {
      Path named = Path.of(profiled.commandConfig());
      if (named.endsWith("admin.properties") && Files.notExists(named)) {
        throw CommandFailure.usage(
            "the profile's file " + named + " does not exist",
            "if its directory has moved, run: millrace cluster init --dir NEW_DIRECTORY");
      }
      config.putAll(NodeProperties.read(named));
    }
    config.putAll(SettingUnits.convert(profiled.properties()));
    if (file != null) {
      config.putAll(NodeProperties.read(file));
    }
    config.putAll(SettingUnits.convert(properties));
    config.put("bootstrap.servers", bootstrap);
    config.put(
        "client.id",
        ClientConsent.accepting(String.valueOf(config.get("client.id")), acceptedRisks()));
    Duration limit = limit(config);
    Deadline.current().start(limit, () -> timedOut(limit));
    try {
      Map<String, Object> complete = TlsProperties.forKafka(config);
      var servers = new BootstrapCheck(bootstrap, complete);
      // A command without a deadline never counts as stalled, so its TLS is checked now.
      servers.requireListener(
          PortProbe.usesTls(config) && Deadline.current().remaining().isEmpty());
      var quorum = new QuorumWatch(complete, limit);
      Deadline.current()
          .whileStalled(() -> {
            servers.onStall();
            quorum.onStall();
          });
      explanation =
          failure ->
              CertificateFailures.explain(servers.explain(quorum.explain(failure)), complete);
      return complete;
    } catch (ConfigException e) {
      throw Failures.of("client properties", e);
    }
  }

  /// The same failure, with its cause in the cluster if that is known.
  public CommandFailure explain(CommandFailure failure) {
    return explanation.apply(failure);
  }

  /// The command's `--accept`, which brokers check again when they apply a change.
  private List<String> acceptedRisks() {
    return command != null
            && command.findOption("--accept") instanceof OptionSpec option
            && option.getValue() instanceof List<?> risks
        ? risks.stream().map(String::valueOf).toList()
        : List.of();
  }

  /// Without `--timeout`, a longer time-out among the client properties applies.
  private Duration limit(Map<String, Object> config) {
    long limitMs = timeoutSeconds() * 1_000L;
    for (String key : CLIENT_TIMEOUTS) {
      String value = String.valueOf(config.get(key)).strip();
      if (!hasTimeout() && value.matches("\\d{1,12}")) {
        limitMs = Math.max(limitMs, Long.parseLong(value));
      }
    }
    return Duration.ofMillis(limitMs);
  }

  private CommandFailure timedOut(Duration limit) {
    return new CommandFailure(
        ExitCode.UNREACHABLE,
        "timed out after " + limit.toSeconds() + " s waiting for " + bootstrap,
        "check the cluster with millrace health, or raise --timeout");
  }

  /// Whether the user gave `-b` or `--profile`. Call it before any other method.
  public boolean namesCluster() {
    return profile != null || !bootstrap.isEmpty();
  }

  /// Whether the user gave `--timeout`.
  public boolean hasTimeout() {
    return timeoutSeconds != null;
  }

  /// Whether the user leaves it to the command how it signs in.
  private boolean nothingSaysHow() {
    String protocol = "security.protocol";
    return file == null
        && profiled.commandConfig().isEmpty()
        && !profiled.properties().containsKey(protocol)
        && !properties.containsKey(protocol);
  }

  /// The servers that are asked first.
  public String bootstrap() {
    resolve();
    return bootstrap;
  }

  /// How long to wait for an answer.
  public int timeoutSeconds() {
    return Objects.requireNonNullElse(timeoutSeconds, DEFAULT_TIMEOUT_SECONDS);
  }

  /// [#connect] to these servers instead of those that the options name.
  public Map<String, Object> connect(String servers) {
    bootstrap = servers;
    return connect();
  }

  /// Finds out which cluster is meant, where the options do not say it: what is nearer to the user
  /// wins.
  private void resolve() {
    if (profile != null) {
      profiled = Profiles.ofUser().named(profile);
      bootstrap = bootstrap.isEmpty() ? profiled.bootstrap() : bootstrap;
    }
    if (bootstrap.isEmpty()) {
      bootstrap = Objects.requireNonNullElse(System.getenv("MILLRACE_BOOTSTRAP"), "");
    }
    if (bootstrap.isEmpty()) {
      Profiles profiles = Profiles.ofUser();
      if (!profiles.current().isEmpty()) {
        profiled = profiles.named(profiles.current());
        bootstrap = profiled.bootstrap();
      }
    }
    if (bootstrap.isEmpty()
        && nodeFile != null
        && nothingSaysHow()
        && NodeProfile.of(NodeProperties.read(nodeFile)) instanceof Profile node) {
      profiled = node;
      bootstrap = node.bootstrap();
    }
    if (bootstrap.isEmpty()) {
      bootstrap = "127.0.0.1:9092";
    }
  }
}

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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// How a command reaches the cluster; the same options everywhere.
public final class ClientOptions {
  private static final Profile NO_PROFILE = new Profile("", "", Map.of());
  private static final int DEFAULT_TIMEOUT_SECONDS = 15;
  private static final int MAX_TIMEOUT_SECONDS = 2_000_000;
  private static final List<String> CLIENT_TIMEOUTS =
      List.of("default.api.timeout.ms", "delivery.timeout.ms", "max.block.ms");

  @Option(
      names = {"-b", "--bootstrap-server"},
      paramLabel = "HOST:PORT,...",
      description =
          "Bootstrap servers (default: those of --profile, -X or --command-config, else"
              + " $MILLRACE_BOOTSTRAP, else the default profile, else 127.0.0.1:9092).")
  String givenServers = "";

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

  private Profile profiled = NO_PROFILE;
  private @Nullable Path nodeFile;
  private @Nullable NamedServers chosen;
  private @Nullable Map<String, String> givenProperties;

  /// Further servers that the user has named, until they are compared with the chosen ones.
  private final List<NamedServers> others = new ArrayList<>();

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
    String bootstrap = bootstrap();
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
    Map<String, String> stored = new HashMap<>();
    if (!profiled.commandConfig().isEmpty()) {
      Path named = Path.of(profiled.commandConfig());
      if (named.endsWith("admin.properties") && Files.notExists(named)) {
        throw CommandFailure.usage(
            "the profile's file " + named + " does not exist",
            "if its directory has moved, run: millrace cluster init --dir NEW_DIRECTORY");
      }
      stored.putAll(NodeProperties.read(named));
    }
    stored.putAll(SettingUnits.convert(profiled.properties()));
    config.putAll(stored);
    config.putAll(givenProperties());
    config.put(NamedServers.PROPERTY, bootstrap);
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
      Stream.concat(
              others.stream(),
              Stream.ofNullable(NamedServers.in(stored, "the profile's properties", true)))
          .forEach(other -> resolve().requireSameCluster(other, complete));
      others.clear();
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
        "timed out after " + limit.toSeconds() + " s waiting for " + bootstrap(),
        "check the cluster with millrace health, or raise --timeout");
  }

  /// Whether an option names a cluster.
  public boolean namesCluster() {
    return profile != null || !givenServers.isEmpty() || inProperties() != null;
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
    return resolve().servers();
  }

  /// Whether the command shows or applies a plan. All of those have `--execute`.
  boolean hasPlan() {
    return command != null && command.findOption("--execute") != null;
  }

  /// One line that tells which cluster is meant, and why.
  String describe(Admin admin) {
    var cluster = NamedServers.Cluster.of(admin);
    return "cluster " + (cluster == null ? "" : cluster.id() + " ") + "at " + resolve();
  }

  /// How long to wait for an answer.
  public int timeoutSeconds() {
    return Objects.requireNonNullElse(timeoutSeconds, DEFAULT_TIMEOUT_SECONDS);
  }

  /// [#connect] to these servers. Options that name others must mean the same cluster. Call it
  /// before any other method.
  ///
  /// @param source where the user has named them
  public Map<String, Object> connect(String servers, String source) {
    others.addFirst(new NamedServers(servers, source, false));
    return connect();
  }

  /// Read once, because the file may be a pipe.
  private Map<String, String> givenProperties() {
    if (givenProperties == null) {
      Map<String, String> all = new HashMap<>(file == null ? Map.of() : NodeProperties.read(file));
      all.putAll(SettingUnits.convert(properties));
      givenProperties = all;
    }
    return givenProperties;
  }

  private @Nullable NamedServers inProperties() {
    String source = properties.containsKey(NamedServers.PROPERTY) ? "-X" : String.valueOf(file);
    return NamedServers.in(givenProperties(), source, false);
  }

  /// Whatever the command line names wins over the defaults.
  private NamedServers resolve() {
    if (chosen == null) {
      if (!givenServers.isEmpty()) {
        others.add(new NamedServers(givenServers, "-b", false));
      }
      if (profile != null) {
        profiled = Profiles.ofUser().named(profile);
        others.add(new NamedServers(profiled.bootstrap(), "profile " + profile, true));
      }
      boolean alreadyNamed = !others.isEmpty();
      if (inProperties() instanceof NamedServers named) {
        others.add(named);
        // The default profile's credentials go only to its own cluster.
        if (!alreadyNamed && !byDefault().overlaps(named)) {
          profiled = NO_PROFILE;
        }
      }
      chosen = others.isEmpty() ? byDefault() : others.removeFirst();
    }
    return chosen;
  }

  /// Also selects the profile that belongs to them.
  private NamedServers byDefault() {
    if (System.getenv("MILLRACE_BOOTSTRAP") instanceof String servers && !servers.isEmpty()) {
      return new NamedServers(servers, "$MILLRACE_BOOTSTRAP", false);
    }
    Profiles profiles = Profiles.ofUser();
    if (!profiles.current().isEmpty()) {
      profiled = profiles.named(profiles.current());
      return new NamedServers(profiled.bootstrap(), "default profile " + profiles.current(), true);
    }
    if (nodeFile != null
        && nothingSaysHow()
        && NodeProfile.of(NodeProperties.read(nodeFile)) instanceof Profile node) {
      profiled = node;
      return new NamedServers(node.bootstrap(), nodeFile.toString(), true);
    }
    return new NamedServers("127.0.0.1:9092", "default", false);
  }
}

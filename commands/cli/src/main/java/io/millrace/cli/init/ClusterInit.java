package io.millrace.cli.init;

import io.millrace.admin.config.SettingUnits;
import io.millrace.admin.text.Hosts;
import io.millrace.admin.text.ShellWords;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.init.Plan.Listener;
import io.millrace.cli.init.Plan.Node;
import io.millrace.cli.profile.Profile;
import io.millrace.cli.profile.Profiles;
import io.millrace.config.InvalidConfiguration;
import io.millrace.config.NodeConfig;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.input.NodeProperties;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `millrace cluster init`.
@Command(
    name = "init",
    mixinStandardHelpOptions = true,
    description = {
      "Write a folder for each host of a new, secure cluster, and a profile for you.",
      "Copy each folder's files to /etc/millrace on its host, and start the service.",
      "It contacts no host, and a repeated run writes only missing files."
    })
public final class ClusterInit implements Callable<Integer> {
  private static final int DEFAULT_PORT = 9092;
  private static final int MAX_BASE_PORT = 65_536 - Listener.values().length;
  private static final int MAX_REPLICAS = 3;
  private static final String DEFAULT_CONFIG_DIR = "/etc/millrace";

  /// The plan decides these.
  private static final Set<String> RESERVED =
      Set.of("node.id", "broker.id", "process.roles", "controller.quorum.voters");

  private final Console console;
  private final Supplier<Profiles> userProfiles;

  @Parameters(
      arity = "1..*",
      paramLabel = "HOST[=RACK]",
      description = "The brokers, by the names or addresses that clients and other nodes use.")
  List<String> hosts = List.of();

  @Option(
      names = "--controllers",
      split = ",",
      paramLabel = "HOST[=RACK]",
      description =
          "The controllers (default: the first three brokers). One that is not also a broker is"
              + " dedicated.")
  List<String> controllers = List.of();

  @Option(names = "--add", description = "Add the hosts as brokers to the cluster in --dir.")
  boolean add;

  @Option(
      names = {"-d", "--dir"},
      paramLabel = "DIR",
      description = "Where to write; its name is also the profile's (default: ./prod).")
  Path directory = Path.of("prod");

  @Option(
      names = "--set",
      paramLabel = "KEY=VALUE",
      description = "A property of every node; {id} and {host} in the value are replaced.")
  List<String> assignments = List.of();

  @Option(names = "--insecure", description = "No TLS, authentication or ACLs.")
  boolean insecure;

  @Option(
      names = "--base-port",
      paramLabel = "P",
      description = "The Kafka listeners use P to P+3 (default: 9092).")
  @Nullable Integer basePort;

  @Option(
      names = "--config-dir",
      paramLabel = "DIR",
      description = "Where a host keeps its files; may contain {host} (default: /etc/millrace).")
  @Nullable String configDir;

  @Mixin JsonOption json = new JsonOption();

  public ClusterInit(Console console, Supplier<Profiles> userProfiles) {
    this.console = console;
    this.userProfiles = userProfiles;
  }

  @Override
  public Integer call() {
    var folder = new ClusterFolder(directory);
    Profiles profiles = userProfiles.get();
    try {
      Plan stored = folder.storedPlan();
      Plan plan = add ? extended(stored) : requested(stored);
      Set<String> warnings = validate(plan);
      if (stored == null) {
        folder.create(plan);
      } else if (!plan.equals(stored)) {
        folder.store(plan);
      }
      folder.completeAdmin(plan);
      List<Node> written = new ArrayList<>();
      for (Node node : plan.nodes()) {
        if (folder.complete(plan, node)) {
          written.add(node);
        }
      }
      warnings.forEach(it -> console.note("warning: " + it));
      report(plan, written, saveProfile(profiles, plan, folder.adminProperties()));
      return ExitCode.OK;
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.FAILED, "cannot write the cluster's files in " + directory + ": " + e, "", e);
    }
  }

  private Plan requested(@Nullable Plan stored) {
    int port = Objects.requireNonNullElse(basePort, DEFAULT_PORT);
    if (port < 1 || port > MAX_BASE_PORT) {
      throw CommandFailure.usage("--base-port " + port, "allowed: 1 to " + MAX_BASE_PORT);
    }
    String location = Objects.requireNonNullElse(configDir, DEFAULT_CONFIG_DIR);
    if (!location.startsWith("/")) {
      throw CommandFailure.usage("--config-dir " + location, "give an absolute path");
    }
    var options = new Plan.Options(!insecure, port, location, Math.min(MAX_REPLICAS, hosts.size()));
    Plan plan =
        Plan.create(options, HostSpec.parse(hosts), HostSpec.parse(controllers), settings());
    if (stored != null && !stored.extendsPlan(plan)) {
      throw CommandFailure.usage(
          directory + " has a cluster with other hosts or options",
          "to add brokers, name only the new hosts, with --add; for a new cluster, name another"
              + " --dir");
    }
    return stored == null ? plan : stored;
  }

  private Plan extended(@Nullable Plan stored) {
    if (stored == null) {
      throw CommandFailure.usage(
          "there is no cluster in " + directory, "name the --dir of its first `cluster init`");
    }
    if (!controllers.isEmpty() || insecure || basePort != null || configDir != null) {
      throw CommandFailure.usage(
          "--add takes only hosts and --set", "a new broker has the options of its cluster");
    }
    Plan plan = stored;
    for (HostSpec spec : HostSpec.parse(hosts)) {
      plan = plan.withBroker(spec, settings());
    }
    return plan;
  }

  private Map<String, String> settings() {
    Map<String, String> settings = SettingUnits.convert(NodeProperties.parse(assignments));
    for (String key : settings.keySet()) {
      if (RESERVED.contains(key) || !key.matches("[\\w.-]+")) {
        throw CommandFailure.usage(
            "--set cannot set '" + key + "'", "see millrace cluster init -h");
      }
    }
    if (settings.containsKey("log.dir")) {
      throw CommandFailure.usage(
          "log.dir has no effect beside log.dirs, which every node has", "use --set log.dirs=DIR");
    }
    return settings;
  }

  /// Checks each node's settings as its start will.
  ///
  /// @return warnings
  private static Set<String> validate(Plan plan) throws IOException {
    if (plan.nodes().stream().map(it -> Hosts.isLoopback(it.host())).distinct().count() > 1) {
      throw CommandFailure.usage(
          "the other hosts cannot reach a node at a loopback address",
          "name each host as the others know it");
    }
    Set<String> warnings = new LinkedHashSet<>();
    for (Node node : plan.nodes()) {
      var properties = new Properties();
      properties.load(new StringReader(new NodeFiles(plan, node).serverProperties("token")));
      try {
        warnings.addAll(NodeConfig.parse(Utils.propsToStringMap(properties)).warnings());
      } catch (InvalidConfiguration e) {
        throw new CommandFailure(ExitCode.USAGE, node.host() + ": " + e.getMessage(), "", e);
      }
    }
    if (!plan.options().secure()) {
      warnings.add("every client that reaches these hosts has full access");
    }
    if (plan.controllers().size() == 1 || plan.brokers().size() == 1) {
      warnings.add("this cluster does not survive the failure of a host; that takes three");
    }
    return warnings;
  }

  /// Does not make it the default: commands that are meant for a local node would reach it.
  ///
  /// @return the options with which a command reaches the cluster
  private String saveProfile(Profiles profiles, Plan plan, Path adminProperties) {
    Path file = adminProperties.toAbsolutePath().normalize();
    String name = file.getName(Math.max(0, file.getNameCount() - 2)).toString();
    var profile = new Profile(plan.bootstrap(), file.toString(), Map.of());
    Profile existing = profiles.byName().putIfAbsent(name, profile);
    if (existing == null) {
      profiles.save();
    } else if (!existing.commandConfig().equals(profile.commandConfig())
        || !(profile.bootstrap() + ",").startsWith(existing.bootstrap() + ",")) {
      String options =
          "-b "
              + ShellWords.word(plan.bootstrap())
              + " --command-config "
              + ShellWords.word(file.toString());
      console.note(
          "The profile "
              + name
              + " exists with other settings, and is unchanged. To create one: millrace profile set"
              + " NAME "
              + options);
      return options;
    }
    return "--profile " + ShellWords.word(name);
  }

  private void report(Plan plan, List<Node> written, String clientOptions) {
    if (json.wanted()) {
      List<Map<String, Object>> nodes =
          plan.nodes().stream()
              .map(it ->
                  Json.object(
                      "id", it.id(),
                      "host", it.host(),
                      "roles", it.roles(),
                      "dir", directory.resolve(it.host()).toString(),
                      "written", written.contains(it)))
              .toList();
      console.json(
          Json.object(
              "cluster_id", plan.clusterId(), "bootstrap", plan.bootstrap(), "nodes", nodes));
      return;
    }
    for (Node node : plan.nodes()) {
      console.line(
          "node %s  %s  %s  %s"
              .formatted(
                  node.id(),
                  directory.resolve(node.host()),
                  node.roles(),
                  written.contains(node) ? "written" : "unchanged"));
    }
    if (!written.isEmpty()) {
      console.note(
          """
          Copy each written folder to its host, and run there:
            sudo install -o millrace -m 600 FOLDER/* %s
            sudo systemctl enable --now millrace
          Then check the cluster from here:
            millrace health --wait 300 %s
          Keep %s private: you need it to add brokers and to create certificates.\
          """
              .formatted(plan.options().configDir(), clientOptions, directory));
    }
  }
}

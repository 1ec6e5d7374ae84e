package io.millrace.cli.init;

import io.millrace.admin.config.SettingUnits;
import io.millrace.admin.text.ShellWords;
import io.millrace.cli.command.JsonOption;
import io.millrace.cli.init.Plan.Listener;
import io.millrace.cli.init.Plan.Node;
import io.millrace.cli.profile.Profiles;
import io.millrace.security.certificate.Certificates;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.ExitCode;
import io.millrace.toolkit.Json;
import io.millrace.toolkit.cert.Signer;
import io.millrace.toolkit.input.NodeProperties;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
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
      "Only --remove contacts a host, and a repeated run writes only missing files.",
      "Without hosts, it completes the cluster in --dir, also after that has moved."
    })
public final class ClusterInit implements Callable<Integer> {
  private static final int DEFAULT_PORT = 9092;
  private static final int MAX_BASE_PORT = 65_536 - Listener.values().length;
  private static final int MAX_REPLICAS = 3;
  private static final int DEFAULT_CONTROLLERS = 3;
  private static final String DEFAULT_CONFIG_DIR = "/etc/millrace";

  /// The plan decides these.
  private static final Set<String> RESERVED =
      Set.of("node.id", "broker.id", "process.roles", "controller.quorum.voters");

  private final Console console;
  private final Supplier<Profiles> userProfiles;

  @Parameters(
      arity = "0..*",
      paramLabel = "HOST[=RACK]",
      description = "The brokers, by the names or addresses that clients and other nodes use.")
  List<String> hosts = List.of();

  @Option(
      names = "--controllers",
      split = ",",
      paramLabel = "HOST[=RACK]",
      description =
          "The controllers (default: three brokers, spread over the racks). One that is not also a"
              + " broker is dedicated.")
  List<String> controllers = List.of();

  @Option(
      names = "--add",
      description =
          "Add the hosts as brokers to the cluster in --dir. --controllers changes its controllers.")
  boolean add;

  @Option(
      names = "--replace",
      paramLabel = "HOST",
      description = "Give the new host the id and the roles of this host, which is lost for good.")
  @Nullable String lost;

  @Option(
      names = "--remove",
      paramLabel = "HOST",
      description = "Forget this broker, after `broker remove` has unregistered it.")
  @Nullable String removed;

  @Option(
      names = "--bootstrap-name",
      paramLabel = "NAME",
      split = ",",
      description =
          "A further name in every broker's certificate, such as one that two clusters share.")
  List<String> bootstrapNames = List.of();

  @Mixin CaOptions company = new CaOptions();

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
      Plan plan =
          add || lost != null || removed != null || hosts.isEmpty()
              ? changed(stored)
              : requested(stored);
      Set<String> warnings = PlanCheck.run(plan, stored);
      Signer signer = company.read(console);
      if (stored == null && signer != null) {
        ClusterFolder.requirePermitted(signer.chain(), plan, null);
      } else if (stored != null && plan.options().secure() && folder.lacksCertificate(plan)) {
        ClusterFolder.requirePermitted(folder.cas().current().signer().chain(), plan, stored);
      }
      Map<String, Map<String, String>> changes = Map.of();
      if (stored == null) {
        folder.create(plan, signer);
      } else if (signer != null
          && folder.cas().own().stream()
              .noneMatch(it -> Certificates.isSameCa(it, signer.chain().getFirst()))) {
        throw CommandFailure.usage(
            directory + " has another CA", "to replace it, see millrace cert ca --help");
      } else if (!plan.equals(stored)) {
        changes = folder.change(stored, plan);
      }
      folder.completeAdmin(plan);
      List<Node> written = new ArrayList<>();
      for (Node node : plan.nodes()) {
        if (folder.complete(plan, node)) {
          written.add(node);
        }
      }
      warnings.forEach(it -> console.note("warning: " + it));
      Plan before = Objects.requireNonNullElse(stored, plan);
      String options =
          new AdminProfile(console, profiles, folder.adminProperties()).save(plan, before);
      report(plan, written, changes.keySet(), options);
      describeChanges(before, plan, changes, options);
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
    if (insecure && (company.isGiven() || !bootstrapNames.isEmpty())) {
      throw CommandFailure.usage(
          "--insecure has no certificates", "omit --ca and --bootstrap-name");
    }
    var options = new Plan.Options(!insecure, port, location, Math.min(MAX_REPLICAS, hosts.size()));
    List<HostSpec> brokers = HostSpec.parse(hosts);
    Plan plan =
        Plan.create(options, brokers, voters(brokers, stored), settings(), company.isGiven())
            .withBootstrapNames(bootstrapNames);
    if (stored != null
        && !(stored.extendsPlan(plan) && stored.names().bootstrap().containsAll(bootstrapNames))) {
      throw CommandFailure.usage(
          directory + " has a cluster with other hosts or options",
          "to add brokers, name only the new hosts, with --add; to complete its files, name no hosts;"
              + " for a new cluster, name another --dir");
    }
    return stored == null ? plan : stored;
  }

  /// A repeated run keeps the earlier choice, which release 0.7 made without regard to racks.
  private List<HostSpec> voters(List<HostSpec> brokers, @Nullable Plan stored) {
    if (!controllers.isEmpty()) {
      return HostSpec.parse(controllers);
    }
    int count = brokers.size() < DEFAULT_CONTROLLERS ? 1 : DEFAULT_CONTROLLERS;
    List<HostSpec> earlier =
        brokers.stream()
            .filter(it -> stored != null && stored.find(it).filter(Node::controller).isPresent())
            .toList();
    return earlier.size() == count ? earlier : HostSpec.spread(brokers, count);
  }

  private Plan changed(@Nullable Plan stored) {
    if (stored == null) {
      throw CommandFailure.usage(
          "there is no cluster in " + directory,
          "name the hosts of a new one, or the --dir of its first `cluster init`");
    }
    if (insecure
        || basePort != null
        || configDir != null
        || company.isGiven()
        || !bootstrapNames.isEmpty()) {
      throw CommandFailure.usage(
          "--add takes only hosts, --controllers and --set",
          "a new node has the options of its cluster");
    }
    if (add ? lost != null : !controllers.isEmpty() || !assignments.isEmpty()) {
      throw CommandFailure.usage(
          "--controllers and --set need --add, and --replace excludes all three", "");
    }
    List<HostSpec> specs = HostSpec.parse(hosts);
    if (removed != null) {
      if (add || lost != null || !specs.isEmpty()) {
        throw CommandFailure.usage("--remove takes one host, and no other change", "");
      }
      return stored.withoutBroker(HostSpec.parse(List.of(removed)).getFirst());
    }
    if (lost != null) {
      if (specs.size() != 1) {
        throw CommandFailure.usage("--replace needs one new host", "as in: h4 --replace h1");
      }
      return stored.withReplacement(HostSpec.parse(List.of(lost)).getFirst(), specs.getFirst());
    }
    Plan plan = stored;
    for (HostSpec spec : specs) {
      plan = plan.withBroker(spec, settings());
    }
    return controllers.isEmpty() ? plan : plan.withControllers(HostSpec.parse(controllers));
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

  /// The steps that bring a running cluster to the changed plan.
  private void describeChanges(
      Plan before, Plan plan, Map<String, Map<String, String>> changes, String options) {
    List<String> additions = new ArrayList<>();
    List<String> removals = new ArrayList<>();
    for (Node node : plan.nodes()) {
      boolean voted = before.controllers().stream().anyMatch(it -> it.id() == node.id());
      String remove = "  millrace quorum remove %s %s".formatted(node.id(), options);
      if (node.controller() && !before.controllers().contains(node)) {
        if (voted) {
          additions.add(remove);
        }
        additions.add(
            "  millrace quorum add %s --endpoint %s %s"
                .formatted(
                    node.id(), ShellWords.word(plan.address(node, Listener.CONTROLLER)), options));
      } else if (voted && !node.controller()) {
        removals.add(remove);
      }
    }
    if (lost != null && !additions.isEmpty() && plan.controllers().size() == 1) {
      console.note(
          "This was the only controller. Before you start the new one, recover the metadata: see"
              + " docs/operate/recovery.md#a-majority-of-the-controllers-is-lost");
    } else if (!additions.isEmpty() || !removals.isEmpty()) {
      console.note("Start the new controllers with their new files first. Then change the voters:");
      additions.forEach(console::note);
      removals.forEach(console::note);
    }
    if (!changes.isEmpty()) {
      console.note("Then install the changed server.properties, and restart one node at a time:");
      changes.forEach((host, values) ->
          values.forEach((key, value) -> console.note("  " + host + ": " + key + "=" + value)));
    }
    String former = lost != null ? lost : removed;
    if (former != null && plan.options().secure()) {
      console.note(
          "The key of " + former + " stays valid until you revoke it: millrace cert revoke --help");
    }
  }

  private void report(Plan plan, List<Node> written, Set<String> changed, String clientOptions) {
    if (json.wanted()) {
      List<Map<String, Object>> nodes =
          plan.nodes().stream()
              .map(it ->
                  Json.object(
                      "id",
                      it.id(),
                      "host",
                      it.host(),
                      "roles",
                      it.roles(),
                      "dir",
                      directory.resolve(it.host()).toString(),
                      "written",
                      written.contains(it),
                      "changed",
                      changed.contains(it.host())))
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
                  written.contains(node)
                      ? "written"
                      : changed.contains(node.host()) ? "changed" : "unchanged"));
    }
    if (!written.isEmpty()) {
      console.note(
          """
          Copy each written folder to its host, and run there:
            sudo install -o millrace -m 600 FOLDER/* %s
            sudo systemctl enable --now millrace
          Then check the cluster from here:
            millrace health --wait 300 %s
          Keep %s private: you need it to add brokers, create certificates and restore backups.\
          """
              .formatted(plan.options().configDir(), clientOptions, directory));
    }
  }
}

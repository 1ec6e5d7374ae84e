package io.millrace.acceptance.releases;

import static org.apache.kafka.common.utils.Utils.loadProps;
import static org.apache.kafka.common.utils.Utils.propsToMap;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Commands;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.harness.TestCluster;
import io.millrace.acceptance.migration.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The folder of a `cluster init`, with its profile, and the secure cluster that ran from it: two
/// brokers and a dedicated controller. A quorum of one can move to another port.
final class InitializedCluster implements AutoCloseable {
  static final String NAME = "initialized";

  /// By node id, from 1.
  static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");

  /// The name of a revoked certificate, in recordings since release 0.8.
  static final String REVOKED = "leaked";

  private static final int PORTS = 4;
  private static final Path ARCHIVED_ROOT = Path.of("/srv/millrace");
  private static final int ARCHIVED_PORT = 9092;

  final Path root = Suite.scratchDirectory(NAME);
  final Path folder = root.resolve("prod");
  final int basePort = FreePorts.chooseRange(PORTS);

  private final Path profiles = root.resolve("profiles");
  private final Path state = root.resolve("state");
  private final Commands commands = new Commands(Map.of("XDG_CONFIG_HOME", profiles.toString()));
  private final TestCluster nodes = new TestCluster();

  /// Records a new cluster, which is killed while the repair of broker 2 is blocked.
  void record(Release release) throws IOException {
    init();
    start();
    try (Clients clients = clients()) {
      var writing = new Writing(clients, 2);
      writing.topic("orders", 2, "retention.ms", "-1");
      writing.records("orders", 2, 0, 6);
      run("user add alice --password-file " + release.file("files/password.txt"));
      run("acl allow alice read topic orders");
      run("config set broker default balancer.mode=repair balancer.repair.after.ms=10000");
      attempt("cert create " + REVOKED + " --dir " + folder).expectSuccess();
      run("cert revoke %s --dir %s --execute".formatted(certificate(REVOKED), folder));
      release.writeJson(NAME + ".json", Contents.of(clients));
    }
    kill(2);
    Await.until(
        "the repair is blocked",
        () -> attempt("health --profile prod").out(),
        out -> out.contains("repair"));
    List.of(1, 3).forEach(this::kill);
    relocate(root, basePort, ARCHIVED_ROOT, ARCHIVED_PORT);
    Archive.pack(directories(), release.file(NAME + ".zip"));
  }

  /// Unpacks a recording, and starts no node.
  void unpack(Release release) throws IOException {
    Archive.unpack(release.file(NAME + ".zip"), directories());
    relocate(ARCHIVED_ROOT, ARCHIVED_PORT, root, basePort);
    StoredCertificates.extend(folder);
  }

  /// Runs the `cluster init` that created the folder, and returns its output.
  String init() {
    return attempt(
            "cluster init %s %s --controllers %s".formatted(HOSTS.toArray())
                + " --dir %1$s --config-dir %1$s/{host} --base-port %2$s"
                    .formatted(folder, basePort)
                + " --set log.dirs=%1$s/data-{id} --set audit.log.file=%1$s/audit-{id}.log"
                    .formatted(root)
                + " --set metrics.listener=127.0.0.1:0"
                + " --set log.message.timestamp.after.max.ms="
                + Long.MAX_VALUE)
        .expectSuccess()
        .out();
  }

  void start() {
    List.of(3, 1, 2).forEach(id -> nodes.add(id).start(startCommand(HOSTS.get(id - 1))));
    nodes.awaitReady();
  }

  void start(int id, String host) {
    nodes.add(id).start(startCommand(host)).awaitReady();
  }

  Program startCommand(String host) {
    return Millrace.command("start", "-c", folder.resolve(host + "/server.properties").toString())
        .with("XDG_DATA_HOME", state.toString());
  }

  void kill(int id) {
    nodes.node(id).kill();
  }

  /// Runs a command that must succeed, with the profile.
  String run(String line) {
    return attempt(line + " --profile prod --timeout 60").expectSuccess().out();
  }

  Program.Ended attempt(String line) {
    return commands.run(List.of(line.split(" ")), "");
  }

  /// With the administrator's certificate.
  Clients clients() throws IOException {
    return clients("admin");
  }

  Clients clients(String certificate) throws IOException {
    var settings =
        new HashMap<>(propsToMap(loadProps(folder.resolve("admin.properties").toString())));
    settings.put("ssl.keystore.location", certificate(certificate).toString());
    return new Clients(settings.get("bootstrap.servers").toString(), settings);
  }

  Path certificate(String name) {
    return folder.resolve(name + ".pem");
  }

  Path logDir(int id) {
    return root.resolve("data-" + id);
  }

  private List<Path> directories() {
    return List.of(folder, profiles, state, logDir(1), logDir(2), logDir(3));
  }

  /// Replaces the paths and ports in the folder and in the profile.
  private void relocate(Path fromRoot, int fromPort, Path toRoot, int toPort) throws IOException {
    try (Stream<Path> files = Stream.concat(Files.walk(folder), Files.walk(profiles))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        String text = Files.readString(file).replace(fromRoot.toString(), toRoot.toString());
        for (int i = 0; i < PORTS; i++) {
          text = text.replaceAll("(?<=[: ])" + (fromPort + i) + "\\b", String.valueOf(toPort + i));
        }
        Files.writeString(file, text);
      }
    }
  }

  @Override
  public void close() {
    nodes.close();
    commands.close();
    Suite.delete(root);
  }
}

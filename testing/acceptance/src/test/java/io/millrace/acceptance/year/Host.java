package io.millrace.acceptance.year;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.acceptance.harness.Machine;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// A machine with one node: a loopback address, a configuration folder, and disks in the site's
/// mount namespace. The output of all its processes is in `node.log`.
final class Host {
  /// The nodes have little to do, and would spend half of their time in the interpreter. A quarter
  /// of a start would go into encrypting the key stores that Kafka's PEM reader keeps in memory.
  private static final String JVM_OPTIONS =
      " -Xmx256m -XX:Tier3InvocationThreshold=100 -XX:Tier3MinInvocationThreshold=50"
          + " -XX:Tier3CompileThreshold=1000 -XX:Tier0InvokeNotifyFreqLog=5"
          + " -Dkeystore.pkcs12.keyPbeIterationCount=1";

  final int id;
  final String address;
  final String zone;
  final boolean broker;
  final boolean controller;
  Version version;

  /// Whether its replicas were ever repaired in its absence.
  boolean repaired;

  private final Site site;
  private final Path home;
  private final @Nullable Machine machine;
  private Program.@Nullable Running process;
  private int logPosition;

  /// @param node an element of `nodes` in the output of `cluster init --json`
  Host(Site site, JsonNode node, String zone, Version version) {
    this.site = site;
    this.zone = zone;
    this.version = version;
    id = node.path("id").asInt();
    address = node.path("host").asText();
    broker = node.path("roles").asText().contains("broker");
    controller = node.path("roles").asText().contains("controller");
    home = site.directory.resolve(address);
    machine = Shape.loopDisks() ? new Machine(site.mounts, site.mounts.directory()) : null;
    replaceDisks();
  }

  /// Copies the files of the folder that `cluster init` wrote for this host.
  void install(Path folder) throws IOException {
    Path target = Files.createDirectories(properties().getParent());
    for (String name : folder.toFile().list()) {
      Files.copy(
          folder.resolve(name),
          target.resolve(name),
          StandardCopyOption.REPLACE_EXISTING,
          StandardCopyOption.COPY_ATTRIBUTES);
    }
  }

  Path properties() {
    return home.resolve("etc/server.properties");
  }

  /// The path of a log directory on the host. The first one also has the metadata.
  Path disk(int index) {
    return home.resolve("disk" + index + "/data");
  }

  /// The log directories, by the paths that the test can open.
  Stream<Path> disks() {
    return IntStream.range(0, site.shape.disks()).mapToObj(it -> site.mounts.fromOutside(disk(it)));
  }

  /// The files and folders in all log directories.
  Stream<Path> folders() {
    return disks().flatMap(disk -> Stream.of(disk.toFile().list()).sorted().map(disk::resolve));
  }

  void replaceDisk(int index) {
    Path path = disk(index).getParent();
    if (machine == null) {
      site.mounts.mount(path, site.shape.diskMebibytes());
    } else {
      machine.mount(path, site.shape.fileSystem(), site.shape.diskMebibytes());
    }
    site.mounts.fromOutside(disk(index)).toFile().mkdir();
  }

  void replaceDisks() {
    IntStream.range(0, site.shape.disks()).forEach(this::replaceDisk);
  }

  /// A `millrace` command that runs on this host.
  Program command(List<String> words) {
    String options = Objects.requireNonNullElse(System.getenv("MILLRACE_OPTS"), "");
    Program program = version.command(words.toArray(String[]::new));
    return (machine == null ? site.mounts.inside(program) : machine.inside(program))
        .with("MILLRACE_OPTS", options + JVM_OPTIONS)
        .with("XDG_DATA_HOME", home.resolve("state").toString())
        .within(Wait.PATIENCE);
  }

  /// Starts the node, and does not wait.
  Host start(String... options) {
    site.log("%s starts %s %s", this, version, String.join(" ", options));
    List<String> words = new ArrayList<>(List.of("start", "-c", properties().toString()));
    words.addAll(List.of(options));
    logPosition = log().length();
    var appending = List.of("sh", "-c", "exec \"$@\" >>\"$0\" 2>&1", logFile().toString());
    process = command(words).behind(appending).start();
    return this;
  }

  void awaitReady() {
    assertThat(becomesReady()).as(() -> this + " has exited:\n" + output()).isTrue();
  }

  /// Waits until the node is ready, or has exited.
  boolean becomesReady() {
    Wait.until(this + " is ready", () -> !isRunning() || output().contains("ready on"));
    return isRunning();
  }

  boolean isRunning() {
    return process != null && process.isAlive();
  }

  /// Whether the process has ended without [#stop] or [#kill].
  boolean hasCrashed() {
    return process != null && !process.isAlive();
  }

  /// The output of the latest process.
  String output() {
    return log().substring(logPosition);
  }

  void suspend() {
    signal("STOP");
  }

  /// Continues a suspended node, or starts a stopped one. It does not wait.
  Host resume() {
    if (!isRunning()) {
      return start();
    }
    signal("CONT");
    return this;
  }

  void stop() {
    end("TERM");
  }

  void kill() {
    end("KILL");
  }

  /// Needs [Shape#loopDisks]. The nodes stay down.
  static void cutPower(List<Host> hosts) {
    Machine.cutPower(
        hosts.stream().map(it -> it.machine).toList(), () -> hosts.forEach(Host::kill));
  }

  private void end(String signal) {
    try (Program.Running ending = process) {
      if (isRunning()) {
        signal(signal);
        ending.awaitEnd(Wait.PATIENCE);
      }
    } finally {
      process = null;
    }
  }

  private void signal(String name) {
    site.log("%s gets SIG%s", this, name);
    if (name.equals("KILL")) {
      // A node whose disks have lost power may exit by itself at any moment.
      process.handle().destroyForcibly();
      return;
    }
    String pid = Long.toString(process.handle().pid());
    Program.ofSystem("kill", "procps", "-" + name, pid).run().expectSuccess();
  }

  private Path logFile() {
    return home.resolve("node.log");
  }

  private String log() {
    try {
      return Files.exists(logFile()) ? Utils.utf8(Files.readAllBytes(logFile())) : "";
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String toString() {
    return "node " + id + " (" + address + ")";
  }
}

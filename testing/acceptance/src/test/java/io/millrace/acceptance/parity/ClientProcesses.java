package io.millrace.acceptance.parity;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.chaos.LinkProxies;
import io.millrace.acceptance.chaos.ProxiedCluster;
import io.millrace.acceptance.harness.PreloadLibrary;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.parity.Scenario.Security;
import io.millrace.acceptance.secure.Authority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// One process for each client library. Java's is not the test's JVM, because the hosts file and
/// the limit of TLS keys apply to a whole JVM. The others read the hosts file through a preloaded
/// library.
final class ClientProcesses implements AutoCloseable {
  private static final String SASL =
      """
      listener.name.external.sasl.enabled.mechanisms=PLAIN
      listener.name.external.plain.sasl.jaas.config=\
      org.apache.kafka.common.security.plain.PlainLoginModule required user_app="secret";
      connections.max.reauth.ms=20000
      """;

  private static final String RESOLVER =
      PreloadLibrary.compile(
          "src/test/resources/parity/hosts-file.c", Suite.scratchDirectory("resolver"));

  private final Path directory;
  private final List<Program> programs;
  private final List<Program.Running> running = new ArrayList<>();
  private final List<Observation> observations = new ArrayList<>();

  /// How many characters of each program's output are in [#observations].
  private final Map<Program.Running, Integer> parsed = new HashMap<>();

  /// Configures the clients and their listener, and starts nothing.
  ClientProcesses(Scenario scenario, ProxiedCluster cluster) throws IOException {
    directory = cluster.directory();
    var authority = new Authority(directory);
    cluster.clientProtocol(scenario.security().name());
    if (scenario.security() != Security.PLAINTEXT) {
      Path store = authority.renew("broker", "DNS:*" + LinkProxies.DOMAIN);
      cluster.with("ssl.keystore.type=PEM\nssl.keystore.location=" + store);
    }
    if (scenario.security() == Security.SASL_SSL) {
      cluster.with(SASL);
    }
    var workload =
        new Workload(
            cluster.bootstrap(),
            scenario.security(),
            authority.ca().toString(),
            directory.resolve("phase").toString(),
            ProducerSpec.RECORDS_PER_SECOND,
            scenario.topics().stream().map(Scenario.Topic::name).toList(),
            scenario.pattern(),
            scenario.producers(),
            scenario.groups());
    Path file = directory.resolve("workload.json");
    new ObjectMapper().writeValue(file.toFile(), workload);
    programs = programs(file.toString(), cluster.network().hostsFile(LinkProxies.CLIENTS));
  }

  private List<Program> programs(String workload, Path hosts) throws IOException {
    Path security =
        Files.writeString(
            directory.resolve("java.security"),
            "jdk.tls.keyLimits=AES/GCM/NoPadding KeyUpdate 2^15\n");
    var options =
        List.of(
            "-Xmx384m",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote",
            "-Djdk.net.hosts.file=" + hosts,
            "-Djava.security.properties=" + security);
    String python = Suite.basedir().resolve("clients/python/parity.py").toString();
    String node = Suite.basedir().resolve("clients/kafkajs/parity.js").toString();
    return List.of(
        ClassArchive.CLIENTS.applyTo(
            Program.ofJava(
                options, ClassArchive.CLASS_PATH, JavaClients.class.getName(), workload)),
        resolving(Program.ofSystem("/usr/bin/python3", "python3", python, workload), hosts),
        resolving(Program.ofSystem("node", "nodejs", node, workload), hosts));
  }

  private static Program resolving(Program program, Path hosts) {
    return program.with("LD_PRELOAD", RESOLVER).with("HOSTS_FILE", hosts.toString());
  }

  void start() {
    enterPhase(0);
    programs.forEach(program -> running.add(program.start()));
  }

  void enterPhase(int phase) {
    try {
      Path next = Files.writeString(directory.resolve("phase.next"), Integer.toString(phase));
      Files.move(next, directory.resolve("phase"), StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<Observation> observations() {
    for (Program.Running program : running) {
      String output = program.out();
      observations.addAll(Observation.parse(output.substring(parsed.getOrDefault(program, 0))));
      parsed.put(program, output.lastIndexOf('\n') + 1);
    }
    return List.copyOf(observations);
  }

  /// Fails if a program has exited.
  void requireAlive() {
    for (Program.Running program : running) {
      if (!program.isAlive()) {
        throw new AssertionError("a client program has exited:\n" + program.err());
      }
    }
  }

  @Override
  public void close() {
    running.forEach(Program.Running::close);
  }
}

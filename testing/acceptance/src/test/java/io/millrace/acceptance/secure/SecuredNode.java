package io.millrace.acceptance.secure;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One of three nodes, which are broker and controller. Each has a listener without protection and
/// one with everything, for brokers and for controllers.
final class SecuredNode {

  /// How far a cluster is on its way.
  enum Step {
    OPEN("OPEN,VOTERS", "OPEN", "VOTERS"),
    BOTH("OPEN,NODES,VOTERS,QUORUM", "OPEN", "VOTERS,QUORUM"),
    MOVED("OPEN,NODES,VOTERS,QUORUM", "NODES", "QUORUM,VOTERS"),
    SECURE("NODES,QUORUM", "NODES", "QUORUM");

    private final String listeners;
    private final String ofBrokers;
    private final String ofControllers;

    Step(String listeners, String ofBrokers, String ofControllers) {
      this.listeners = listeners;
      this.ofBrokers = ofBrokers;
      this.ofControllers = ofControllers;
    }
  }

  static final List<String> NAMES = List.of("OPEN", "NODES", "VOTERS", "QUORUM");

  final int id;
  private final Path directory;
  private final Authority authority;
  private final List<Integer> ports;
  private final List<String> format = new ArrayList<>();
  private Program.@Nullable Running process;

  /// @param ports one for each of [#NAMES]
  SecuredNode(int id, Path directory, Authority authority, List<Integer> ports) {
    this.id = id;
    this.directory = directory;
    this.authority = authority;
    this.ports = ports;
    authority.renew(name());
  }

  String name() {
    return "node" + id;
  }

  String address(String listener) {
    return "127.0.0.1:" + ports.get(NAMES.indexOf(listener));
  }

  /// For the first start.
  void formatWith(String... options) {
    format.addAll(List.of(options));
  }

  void start(Step step, List<SecuredNode> all) {
    Path file = directory.resolve(name() + ".properties");
    List<String> listeners = new ArrayList<>();
    for (String listener : step.listeners.split(",")) {
      listeners.add(listener + "://" + address(listener));
    }
    String voters = step.ofControllers.split(",")[0];
    try {
      Files.writeString(
          file,
          """
          process.roles=broker,controller
          node.id=%d
          log.dirs=%s
          listeners=%s
          listener.security.protocol.map=OPEN:PLAINTEXT,NODES:SASL_SSL,VOTERS:PLAINTEXT,QUORUM:SSL
          inter.broker.listener.name=%s
          controller.listener.names=%s
          controller.quorum.bootstrap.servers=%s
          default.replication.factor=3
          min.insync.replicas=2
          sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
          connections.max.reauth.ms=5000
          listener.name.nodes.sasl.enabled.mechanisms=SCRAM-SHA-512
          listener.name.nodes.scram-sha-512.sasl.jaas.config=\
          org.apache.kafka.common.security.scram.ScramLoginModule required username=node password=of-nodes;
          listener.name.nodes.ssl.client.auth=required
          listener.name.quorum.ssl.client.auth=required
          ssl.keystore.type=PEM
          ssl.keystore.location=%s
          ssl.truststore.type=PEM
          ssl.truststore.location=%s
          """
              .formatted(
                  id,
                  directory.resolve(name()),
                  String.join(",", listeners),
                  step.ofBrokers,
                  step.ofControllers,
                  String.join(",", all.stream().map(node -> node.address(voters)).toList()),
                  authority.store(name()),
                  authority.ca()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    List<String> command = new ArrayList<>(List.of("start", "-c", file.toString()));
    command.addAll(format);
    format.clear();
    process = Millrace.command(command.toArray(String[]::new)).start();
  }

  String log() {
    return process == null ? "" : process.out() + process.err();
  }

  void awaitReady() {
    Await.untilTrue(name() + " is ready", () -> log().contains("ready on"));
  }

  void stop() {
    if (process != null) {
      process.terminate().awaitEnd(Duration.ofSeconds(60));
      process = null;
    }
  }
}

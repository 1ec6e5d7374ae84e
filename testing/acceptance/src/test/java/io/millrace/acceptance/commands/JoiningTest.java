package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Smoke;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Nodes that reach the quorum only with difficulty, or not at all. A hosts file replaces DNS.
@OnlyMillrace
class JoiningTest {

  private final Path directory = Suite.scratchDirectory("joining");
  private final List<Integer> ports = FreePorts.choose(3);

  @Test
  @Smoke
  void triesEveryAddressOfAName() throws IOException {
    String quorum = "controller.quorum.voters=1@two.test:" + ports.get(0);
    String broker = "two.test:" + ports.get(1);
    try (var _ = controller(1, quorum);
        var node =
            start(
                2,
                quorum,
                "process.roles=broker",
                "listeners=PLAINTEXT://127.0.0.1:" + ports.get(1))) {
      awaitLog(node, "ready on");

      assertThat(command("health", "--safe-to-stop", "2", "-b", broker).run().expectSuccess().out())
          .contains("node 2 may stop now");
    }
  }

  @Test
  void logsTheReasonForEachController() throws IOException {
    String voters =
        "controller.quorum.voters=1@127.0.0.1:%d,2@127.0.0.1:%d,3@127.0.0.1:%d,4@missing.test:1"
            .formatted(ports.toArray());
    String authorizer =
        "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\nallow.everyone.if.no.acl.found=true";
    try (var first = controller(1, voters, authorizer);
        var _ = controller(2, voters, authorizer);
        var tls =
            start(
                5,
                voters,
                "process.roles=broker",
                "listeners=PLAINTEXT://127.0.0.1:0",
                "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:SSL")) {
      awaitLog(first, "missing.test:1: java.net.UnknownHostException");
      awaitLog(first, ports.get(2) + ": \\S*(ConnectException|Connection refused)");
      awaitLog(first, ports.get(1) + ": this node is not authorized");
      awaitLog(tls, ports.get(0) + ": \\S*( during the handshake|SSL)");
      assertThat(awaitLog(first, "Rejecting quorum requests"))
          .containsOnlyOnce("add User:ANONYMOUS to super.users")
          .doesNotContain("NOT_CONTROLLER");
    }
  }

  private Program.Running controller(int id, String... settings) throws IOException {
    return start(
        id,
        String.join("\n", settings),
        "process.roles=controller",
        "listeners=CONTROLLER://127.0.0.1:" + ports.get(id - 1));
  }

  private Program.Running start(int id, String... settings) throws IOException {
    List<String> lines = new ArrayList<>(List.of(settings));
    lines.addAll(
        List.of(
            "node.id=" + id,
            "controller.listener.names=CONTROLLER",
            "log.dirs=" + directory.resolve("data-" + id)));
    Path file = Files.write(directory.resolve(id + ".properties"), lines);
    return command("start", "-c", file.toString(), "--cluster-id", "MkU3OEVBNTcwNTJENDM2Qg")
        .start();
  }

  private Program command(String... arguments) throws IOException {
    Path hosts =
        Files.writeString(
            Files.createTempFile(directory, "hosts", ""),
            "127.0.0.2 two.test\n127.0.0.1 two.test localhost\n");
    return Millrace.command(arguments)
        .with("MILLRACE_OPTS", "-XX:TieredStopAtLevel=1 -Djdk.net.hosts.file=" + hosts);
  }

  private static String awaitLog(Program.Running node, String regex) {
    return Await.until(
        "the log has " + regex,
        () -> node.out() + node.err(),
        Pattern.compile(regex).asPredicate());
  }
}

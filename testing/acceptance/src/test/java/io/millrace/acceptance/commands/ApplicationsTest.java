package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Broker;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.ManualPage;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs the programs of `docs/use/applications.md`, against a node without security and a cluster
/// from `millrace cluster init`, with one broker and a dedicated controller.
@OnlyMillrace
class ApplicationsTest {
  private static final String GO_CLIENT = "src/github.com/confluentinc/confluent-kafka-go";
  private static final String NO_DELAY = "group.initial.rebalance.delay.ms";
  private static final int PASSWORD_PORT_OFFSET = 3;

  @RegisterExtension static final Broker plain = Broker.judged().with(NO_DELAY, "0");

  private static Path directory;
  private static ManualPage page;
  private static int port;
  private static final List<Program.Running> secured = new ArrayList<>();

  enum Language {
    JAVA("Java", "java", "Orders.java"),
    PYTHON("Python", "python", "orders.py"),
    NODE("Node.js", "js", "orders.mjs"),
    GO("Go", "go", "orders.go");

    final String title;
    final String block;
    final String file;

    Language(String title, String block, String file) {
      this.title = title;
      this.block = block;
      this.file = file;
    }
  }

  @BeforeAll
  static void startTheSecuredCluster() throws IOException {
    directory = Suite.scratchDirectory("applications");
    page = new ManualPage("use/applications.md");
    port =
        Stream.generate(() -> FreePorts.choose(4))
            .filter(ports -> ports.getLast() == ports.getFirst() + PASSWORD_PORT_OFFSET)
            .findFirst()
            .orElseThrow()
            .getFirst();
    shell(
        """
        millrace cluster init 127.0.0.1 --controllers localhost \
          --base-port %s --config-dir "$PWD/prod/{host}" \
          --set log.dirs="$PWD/data-{id}" --set audit.log.file="$PWD/audit-{id}.log" \
          --set metrics.listener=127.0.0.1:0 --set %s=0
        """
            .formatted(port, NO_DELAY));
    for (String host : List.of("localhost", "127.0.0.1")) {
      String file = "prod/" + host + "/server.properties";
      Program.Running node = inDirectory(Millrace.command("start", "-c", file)).start();
      secured.add(node);
      Await.until(host + " is ready", node::err, log -> log.contains("ready on"));
    }
    page.blocks("sh").forEach(ApplicationsTest::shell);

    Files.createSymbolicLink(
        directory.resolve("node_modules"), Suite.basedir().resolve("clients/kafkajs/node_modules"));
    // Debian's package predates the module path of version 2.
    Files.createSymbolicLink(
        Files.createDirectories(directory.resolve("go").resolve(GO_CLIENT)).resolve("v2"),
        Path.of("/usr/share/gocode", GO_CLIENT));
  }

  @AfterAll
  static void stop() {
    for (Program.Running node : secured) {
      try (node) {
        node.handle().destroyForcibly();
        node.awaitEnd(Await.PATIENCE);
      }
    }
    Suite.delete(directory);
  }

  @ParameterizedTest
  @EnumSource
  void readsItsRecordWithoutSecurity(Language language) throws IOException {
    assertReadsItsRecord(language, page.blocks(language.block).getFirst(), plain.bootstrap());
  }

  @ParameterizedTest
  @EnumSource
  void readsItsRecordWithACertificate(Language language) throws IOException {
    assertReadsItsRecord(language, withSettings(language, 1), "127.0.0.1:" + port);
  }

  @Test
  void readsItsRecordWithAPassword() throws IOException {
    // A killed member of the other test's group would delay this one.
    String source = withSettings(Language.JAVA, 2).replace("billing-java", "billing-password");
    assertReadsItsRecord(Language.JAVA, source, "127.0.0.1:" + (port + PASSWORD_PORT_OFFSET));
  }

  private static String withSettings(Language language, int block) {
    return page.blocks(language.block)
        .getFirst()
        .replaceFirst(
            "(//|#) Security settings go here.",
            Matcher.quoteReplacement(page.blocks(language.block).get(block)));
  }

  private static void assertReadsItsRecord(Language language, String source, String address)
      throws IOException {
    Files.writeString(directory.resolve(language.file), source);
    String record = "hello from " + language.title;
    try (Program.Running program = inDirectory(program(language, address)).start()) {
      Await.until(
          record, program::out, out -> out.lines().anyMatch(record::equals) || !program.isAlive());
      assertThat(program.out().lines()).as(program.err()).contains(record);
    }
  }

  private static Program program(Language language, String address) {
    return switch (language) {
      case JAVA -> Program.ofJava(Suite.classPath(), language.file, address);
      case PYTHON -> Program.ofSystem("/usr/bin/python3", "python3", language.file, address);
      case NODE -> Program.ofSystem("node", "nodejs", language.file, address);
      case GO -> {
        // Not `go run`, whose child would outlive it.
        inDirectory(Program.ofSystem("/usr/bin/go", "golang-go", "build", language.file))
            .with("GO111MODULE", "off")
            .with("GOPATH", directory + "/go")
            .with("GOCACHE", directory + "/go/cache")
            .within(Duration.ofMinutes(5))
            .run()
            .expectSuccess();
        yield Program.of(directory.resolve("orders"), address);
      }
    };
  }

  private static void shell(String script) {
    inDirectory(Program.ofSystem("bash", "bash", "-ec", script))
        .with("PATH", Millrace.launcher().getParent() + ":" + System.getenv("PATH"))
        .run()
        .expectSuccess();
  }

  private static Program inDirectory(Program program) {
    return program
        .in(directory)
        .with("XDG_CONFIG_HOME", directory + "/config")
        .with("XDG_DATA_HOME", directory + "/share")
        .with("PASSWORD", "correct horse");
  }
}

package io.millrace.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.KafkaTool;
import io.millrace.acceptance.harness.Millrace;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Smoke;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// `millrace dev --secure`: each client does what the node has printed for it, word for word.
@OnlyMillrace
class SecureDevTest {

  private static final Path DIRECTORY = Suite.scratchDirectory("secure-dev");
  private static final Path HOME = DIRECTORY.resolve("node");
  private static final int PORT = FreePorts.choose(1).getFirst();
  private static final String BOOTSTRAP = "127.0.0.1:" + PORT;

  private static Program.Running node;

  @BeforeAll
  static void start() {
    node =
        ofUser("dev", "--secure", "--dir", HOME.toString(), "--port", String.valueOf(PORT)).start();
    Await.untilTrue("the node is ready", () -> node.out().contains("Kafka's tools:"));
  }

  @AfterAll
  static void stop() {
    node.terminate().awaitEnd(Duration.ofSeconds(60));
  }

  /// A command of a user whose home is the test's directory.
  private static Program ofUser(String... words) {
    return Millrace.command(words).with("XDG_DATA_HOME", DIRECTORY.resolve("home").toString());
  }

  /// The lines below this heading.
  private static List<String> printed(String heading) {
    return node.out()
        .lines()
        .dropWhile(line -> !line.equals(heading))
        .skip(1)
        .takeWhile(line -> line.startsWith("  "))
        .map(String::strip)
        .toList();
  }

  private static Program.Ended command(String input, String... words) throws IOException {
    List<String> line = new ArrayList<>(Arrays.asList(words));
    line.addAll(List.of("-b", BOOTSTRAP));
    Path given = Files.writeString(DIRECTORY.resolve("input"), input);
    return ofUser(line.toArray(String[]::new)).reading(given).run();
  }

  @Smoke
  @Test
  void recordsTravelOverTlsWithAPassword() throws IOException {
    command("secret\n", "produce", "over-tls").expectSuccess();

    assertThat(command("", "consume", "over-tls", "--from-beginning", "-e").expectSuccess().lines())
        .containsExactly("secret");
  }

  @Test
  void clientsDoWhatIsPrinted() throws IOException {
    command("from millrace\n", "produce", "greetings").expectSuccess();

    String java =
        """
        import java.io.FileReader;
        import java.util.Properties;
        import org.apache.kafka.clients.admin.Admin;
        class Printed {
          public static void main(String[] words) throws Exception {
            %s
            try (Admin admin = Admin.create(settings)) {
              System.out.println(admin.listTopics().names().get());
            }
          }
        }
        """
            .formatted(String.join("\n", printed("Java:")));
    Path source = Files.writeString(DIRECTORY.resolve("Printed.java"), java);
    assertThat(
            Program.ofJava(Millrace.libraries() + "/*", source.toString())
                .run()
                .expectSuccess()
                .out())
        .contains("greetings");

    String[] kcat = printed("kcat:").getFirst().split(" ");
    assertThat(
            Program.ofSystem("kcat", "kcat", Arrays.copyOfRange(kcat, 1, kcat.length))
                .run()
                .expectSuccess()
                .out())
        .contains("greetings");

    String python =
        "import confluent_kafka\n"
            + String.join("\n", printed("Python:"))
            + "\nproducer.produce('greetings', b'from python')\nassert producer.flush(30) == 0\n";
    Program.ofSystem("/usr/bin/python3", "python3-confluent-kafka", "-c", python)
        .run()
        .expectSuccess();

    String[] tool = printed("Kafka's tools:").getFirst().split(" ");
    assertThat(KafkaTool.TOPICS.run(Arrays.copyOfRange(tool, 1, tool.length)).out())
        .contains("greetings");
    assertThat(
            command("", "consume", "greetings", "--from-beginning", "--exit-at-end")
                .expectSuccess()
                .lines())
        .containsExactlyInAnyOrder("from millrace", "from python");
  }

  @Test
  void aSecondStartKeepsUsersAndCertificates() throws IOException {
    command("of-alice\n", "user", "add", "alice").expectSuccess();
    String authority = Files.readString(HOME.resolve("ca.pem"));
    String key = Files.readString(HOME.resolve("node.pem"));

    stop();
    assertThat(command("", "user", "list").exitCode()).isEqualTo(3);
    start();

    assertThat(command("", "user", "list").expectSuccess().lines())
        .containsExactly("admin  SCRAM-SHA-512", "alice  SCRAM-SHA-512");
    assertThat(HOME.resolve("ca.pem")).hasContent(authority);
    assertThat(HOME.resolve("node.pem")).hasContent(key);
  }

  @Test
  void secretsAreForTheirOwnerOnlyAndInNoOutput() throws IOException {
    String password = Files.readString(HOME.resolve("admin.password")).strip();

    for (String file :
        List.of(
            "admin.password", "ca-key.pem", "node.pem", "client.properties", "librdkafka.conf")) {
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(HOME.resolve(file))))
          .as(file)
          .isEqualTo("rw-------");
    }
    assertThat(node.out() + node.err()).doesNotContain(password);
    assertThat(command("", "config", "describe", "broker", "1", "--all", "--json").out())
        .contains("jaas", "super.users")
        .doesNotContain(password);
  }

  @Test
  void certificatesFitTheirListener() {
    assertThat(
            ofUser("cert", "check", BOOTSTRAP, "--ca", HOME.resolve("ca.pem").toString())
                .run()
                .expectSuccess()
                .out())
        .contains("CN=node", "days");
    assertThat(ofUser("cert", "show", HOME.resolve("node.pem").toString()).run().out())
        .contains("with its key", "localhost, 127.0.0.1")
        .doesNotContain("PRIVATE KEY");
  }

  @Test
  void aNodeWithoutPasswordsLeavesTheDirectoryAlone() {
    Program.Ended refused = ofUser("dev", "--dir", HOME.toString()).run();

    assertThat(refused.exitCode()).isEqualTo(2);
    assertThat(refused.err()).contains("add --secure");
  }
}

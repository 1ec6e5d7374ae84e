package io.millrace.cli.management;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.millrace.cli.CommandRun;
import io.millrace.toolkit.ExitCode;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.security.scram.ScramLoginModule;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A command names the protocol of a port that does not fit its options.
class WrongPortTest {
  @TempDir static Path directory;
  private static ManagedNode node;
  private static HttpServer web;

  @BeforeAll
  static void start() throws Exception {
    CommandRun.of("cert", "create", "node", "127.0.0.1", "--dir", directory.toString());
    String login = "org.apache.kafka.common.security.plain.PlainLoginModule required user_a=\"b\";";
    node =
        new ManagedNode(
            directory,
            Map.of(
                "listeners",
                "PLAINTEXT,SSL,SASL_PLAINTEXT,SASL_SSL,CONTROLLER"
                    .replaceAll("\\w+", "$0://127.0.0.1:0"),
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,"
                    + "PLAINTEXT,SSL,SASL_PLAINTEXT,SASL_SSL".replaceAll("\\w+", "$0:$0"),
                "ssl.keystore.type",
                "PEM",
                "ssl.keystore.location",
                directory.resolve("node.pem").toString(),
                "sasl.enabled.mechanisms",
                "PLAIN",
                "listener.name.sasl_plaintext.plain.sasl.jaas.config",
                login,
                "listener.name.sasl_ssl.plain.sasl.jaas.config",
                login));
    web = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
    web.setExecutor(Thread::startVirtualThread);
    web.start();
  }

  @AfterAll
  static void stop() {
    web.stop(0);
    node.close();
  }

  @ParameterizedTest
  @CsvSource({
    "topic list, PLAINTEXT, SSL, speaks TLS",
    "consume orders, PLAINTEXT, SASL_SSL, speaks TLS",
    "health, PLAINTEXT, SASL_PLAINTEXT, requires SASL (PLAIN)",
    "produce orders, PLAINTEXT, CONTROLLER, is a controller's listener",
    "group list, PLAINTEXT, HTTP, speaks HTTP",
    "health, SSL, PLAINTEXT, speaks Kafka's protocol without TLS",
    "load, SSL, SASL_SSL, requires SASL (PLAIN)"
  })
  void namesTheProtocolOfThePort(String command, String protocol, String listener, String finding) {
    CommandRun run = run(command, protocol, address(listener));

    assertThat(run.out() + run.err())
        .contains(address(listener) + " " + finding)
        .doesNotContain("\tat ");
    assertThat(run.status()).isEqualTo(ExitCode.UNREACHABLE);
  }

  @ParameterizedTest
  @CsvSource({"PLAINTEXT, does not use SASL", "SASL_PLAINTEXT, set sasl.mechanism"})
  void saslOptionsThatThePortLacksGetTheirOwnRemedy(String listener, String remedy) {
    CommandRun run =
        CommandRun.withInput(
            "",
            "topic",
            "list",
            "-b",
            address(listener),
            "--timeout=60",
            "-Xsecurity.protocol=SASL_PLAINTEXT",
            "-Xsasl.mechanism=SCRAM-SHA-256",
            "-Xsasl.jaas.config="
                + ScramLoginModule.class.getName()
                + " required username=a password=b;");

    assertThat(run.err()).contains(remedy);
  }

  @Test
  void oneUsableServerSuffices() {
    String servers = address("SASL_PLAINTEXT") + "," + address("PLAINTEXT");

    assertThat(run("topic list", "PLAINTEXT", servers).status()).isZero();
  }

  private static String address(String listener) {
    return "127.0.0.1:"
        + (listener.equals("HTTP") ? web.getAddress().getPort() : node.port(listener));
  }

  private static CommandRun run(String command, String protocol, String servers) {
    List<String> words = new ArrayList<>(List.of(command.split(" ")));
    words.addAll(List.of("-b", servers, "--timeout", "60", "-Xsecurity.protocol=" + protocol));
    words.addAll(
        List.of(
            "-Xssl.truststore.type=PEM",
            "-Xssl.truststore.location=" + directory.resolve("ca.pem")));
    return CommandRun.withInput("record\n", words.toArray(String[]::new));
  }
}

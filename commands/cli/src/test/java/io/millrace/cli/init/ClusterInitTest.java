package io.millrace.cli.init;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.CommandRun;
import io.millrace.cli.profile.Profiles;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.cert.Pem;
import io.millrace.toolkit.input.NodeProperties;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class ClusterInitTest {
  @TempDir Path home;

  @Test
  void aSecureClusterHasPrivateFilesThatPassTheCheckOfAStart() throws IOException {
    init(
        "127.0.0.1 --controllers 127.0.0.2 --config-dir %1$s/prod/{host} --set log.dirs=%1$s/data-{id} --set audit.log.file=%1$s/audit"
            .formatted(home));

    for (String host : List.of("127.0.0.1", "127.0.0.2")) {
      CommandRun check =
          CommandRun.of("start", "--check", "-c", file(host + "/server.properties").toString());
      assertThat(check.status()).as(check.err()).isZero();
      assertThat(check.out()).doesNotContain("warning");
      assertThat(file(host).toFile().list())
          .containsOnly("server.properties", "first-start.properties", "node.pem", "ca.pem");
    }
    for (Path file : contents().keySet()) {
      if (!file.endsWith("ca.pem")) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
            .as("%s", file)
            .isEqualTo("rw-------");
      }
    }
  }

  @Test
  void theFirstThreeHostsAreControllersWithTheChecklistsSettings() throws IOException {
    init("h1=a h2=b h3=c h4=a --insecure");

    assertThat(settings("h3"))
        .containsEntry("process.roles", "broker,controller")
        .containsEntry("broker.rack", "c")
        .containsAllEntriesOf(checklistSettings());
    assertThat(settings("h4"))
        .containsEntry("process.roles", "broker")
        .containsEntry("controller.quorum.bootstrap.servers", "h1:9093,h2:9093,h3:9093");
  }

  @Test
  void certCreateRenewsANodesCertificateWithTheSameIdentity() throws Exception {
    init("h1");

    CommandRun.of("cert", "create", "node", "h1", "--dir", file("").toString(), "--replace");

    X509Certificate first = Pem.certificates(file("h1/node.pem")).getFirst();
    X509Certificate renewed = Pem.certificates(file("node.pem")).getFirst();
    renewed.verify(Pem.certificates(file("h1/ca.pem")).getFirst().getPublicKey());
    assertThat(renewed.getSubjectX500Principal()).isEqualTo(first.getSubjectX500Principal());
    assertThat(renewed.getSubjectAlternativeNames())
        .containsExactlyElementsOf(first.getSubjectAlternativeNames());
  }

  @Test
  void aControllerThatIsNoBrokerIsDedicated() {
    init("h1 h2 --controllers h1,c2,2001:db8::3 --insecure");

    assertThat(settings("h1")).containsEntry("process.roles", "broker,controller");
    assertThat(settings("h2")).containsEntry("process.roles", "broker");
    assertThat(settings("2001:db8::3"))
        .containsEntry("process.roles", "controller")
        .containsEntry("advertised.listeners", "CONTROLLER://[2001:db8::3]:9093");
    assertThat(NodeProperties.read(file("c2/first-start.properties")).get("initial.controllers"))
        .matches("1@h1:9093:.{22},3@c2:9093:.{22},4@\\[2001:db8::3]:9093:.{22}");
  }

  @Test
  void aRepeatedRunKeepsEditsAndRestoresMissingFiles() throws IOException {
    init("h1 h2 h3 --insecure");
    Files.writeString(file("h1/server.properties"), "edited");
    Map<Path, String> before = contents();
    Files.delete(file("h2/first-start.properties"));

    init("h1 h2 h3 --insecure");

    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void anAddedBrokerHasTheClustersSettingsAndChangesNoOtherFolder() throws IOException {
    String first = "h1 h2 h3 --insecure --set log.dirs=/a\\b/{id} --set num.partitions=6";
    init(first);
    Map<Path, String> before = contents();
    before.remove(file("plan.json"));

    init("h4 --add --set num.partitions=7");
    init("h4 --add --set num.partitions=7");
    init(first);

    assertThat(contents()).containsAllEntriesOf(before);
    assertThat(settings("h4"))
        .containsEntry("node.id", "4")
        .containsEntry("log.dirs", "/a\\b/4")
        .containsEntry("num.partitions", "7");
    assertThat(NodeProperties.read(file("h4/first-start.properties")))
        .containsOnly(
            Map.entry("peers", "h1:9094,h2:9094,h3:9094"),
            Map.entry(
                "cluster.id",
                NodeProperties.read(file("h1/first-start.properties")).get("cluster.id")));
  }

  @Test
  void theJsonOutputNamesEachFolder() throws IOException {
    var out = new ByteArrayOutputStream();
    var console = Console.to(InputStream.nullInputStream(), out, OutputStream.nullOutputStream());
    var command = new ClusterInit(console, this::profiles);

    CommandLine.populateCommand(command, "h1", "--insecure", "--json", "--dir=" + file("")).call();

    assertThat(out.toString(UTF_8)).contains("\"dir\":\"" + file("h1") + "\",\"written\":true");
  }

  @Test
  void theProfileIsNeitherTheDefaultNorReplaced() throws IOException {
    init("h1 --insecure");
    Files.move(home.resolve("prod"), home.resolve("former"));
    init("other --insecure");

    assertThat(profiles().named("prod").bootstrap()).isEqualTo("h1:9092");
    assertThat(profiles().current()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          h1 H1                             | named twice
          2001:db8::1 2001:DB8:0::1         | named twice
          localhost h2 h3                   | loopback address
          h1 --set log.dir=/disk1           | has no effect
          h1:9092                           | is not HOST
          db1:9092                          | is not HOST
          ../h1                             | is not HOST
          0.0.0.0                           | is not HOST
          10.0.0.300                        | is not HOST
          h1=                               | is not HOST
          h1=a h2                           | only some hosts have a rack
          h1=a --controllers h1=b           | different racks
          h1 --controllers c1,c2            | 2 controllers
          h1 --set node.id=7                | cannot set
          h1 --set num.partitions=many      | num.partitions
          h1 --base-port 65533              | --base-port
          h1 --config-dir etc               | --config-dir
          h1 --add                          | there is no cluster
          """)
  void badInputWritesNothing(String words, String message) {
    assertThatThrownBy(() -> init(words))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(message);
    assertThat(home).isEmptyDirectory();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          h1 h2 h3                          | other hosts or options
          h1 h2 h9 --insecure               | other hosts or options
          h1 h2 h3 h4 --insecure            | other hosts or options
          h1 --add                          | already node 1
          h4=a --add                        | only some hosts have a rack
          h4 --add --base-port 7000         | --add takes only
          """)
  void aRunThatContradictsTheClusterChangesNothing(String words, String message)
      throws IOException {
    init("h1 h2 h3 --insecure");
    Map<Path, String> before = contents();

    assertThatThrownBy(() -> init(words))
        .isInstanceOf(CommandFailure.class)
        .hasMessageContaining(message);
    assertThat(contents()).isEqualTo(before);
  }

  @Test
  void aDirectoryWithoutItsPlanGetsNoNewIds() throws IOException {
    init("h1 --insecure");
    Files.delete(file("plan.json"));

    assertThatThrownBy(() -> init("h1 --insecure")).hasMessageContaining("has no plan.json");
  }

  private void init(String words) {
    List<String> arguments = new ArrayList<>(List.of(words.split(" ")));
    arguments.add("--dir=" + home.resolve("prod"));
    var command = new ClusterInit(CommandRun.silentConsole(), this::profiles);
    assertThat(CommandLine.populateCommand(command, arguments.toArray(String[]::new)).call())
        .isZero();
  }

  private static Map<String, String> checklistSettings() throws IOException {
    String page = Files.readString(Path.of("../../docs/operate/production.md"));
    return NodeProperties.parse(page.split("```properties\n")[1].split("```")[0].lines().toList());
  }

  private Profiles profiles() {
    return Profiles.load(home.resolve("profiles.json"));
  }

  private Path file(String name) {
    return home.resolve("prod").resolve(name);
  }

  private Map<String, String> settings(String host) {
    return NodeProperties.read(file(host + "/server.properties"));
  }

  private Map<Path, String> contents() throws IOException {
    Map<Path, String> contents = new TreeMap<>();
    try (Stream<Path> files = Files.walk(home)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        contents.put(file, Files.readString(file));
      }
    }
    return contents;
  }
}

package io.millrace.cli.init;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.CommandRun;
import io.millrace.cli.profile.Profiles;
import io.millrace.tiering.store.objects.KeyRing;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.Console;
import io.millrace.toolkit.cert.Facts;
import io.millrace.toolkit.cert.Pem;
import io.millrace.toolkit.input.NodeProperties;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Instant;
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
    }
    String[] common = {"server.properties", "first-start.properties", "node.pem", "ca.pem"};
    assertThat(file("127.0.0.2").toFile().list()).containsOnly(common);
    assertThat(file("127.0.0.1").toFile().list())
        .contains(common)
        .contains("backup.keys")
        .hasSize(5);
    for (Path file : contents().keySet()) {
      if (!file.endsWith("ca.pem")) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
            .as("%s", file)
            .isEqualTo("rw-------");
      }
    }
  }

  @Test
  void allBrokersShareABackupKeyAndGetThoseThatAreAddedToIt() throws IOException {
    init("h1");
    String own = Files.readString(file("backup.keys"));
    KeyRing.parse(own);
    String former = "Q".repeat(43) + "=\n";
    Files.writeString(file("backup.keys"), former);

    init("h2 --add");

    assertThat(settings("h1")).containsEntry("backup.key.file", "/etc/millrace/backup.keys");
    assertThat(settings("h2")).containsEntry("backup.key.file", "/etc/millrace/backup.keys");
    assertThat(file("h1/backup.keys")).hasContent(former + own);
    assertThat(file("h2/backup.keys")).hasContent(former);
  }

  @Test
  void aClusterWithItsOwnKeyGetsNoOther() {
    init("h1 --set backup.key.file=/own.keys");

    assertThat(settings("h1")).containsEntry("backup.key.file", "/own.keys");
    assertThat(file("backup.keys")).doesNotExist();
  }

  @Test
  void threeHostsAreControllersWithTheChecklistsSettings() throws IOException {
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          h1=a h2=a h3=b h4=c                        | h1 h3 h4
          h1=a h2=a h3=a h4=b h5=b h6=c              | h1 h4 h6
          h1=eu/a h2=eu/b h3=eu/c h4=us/a h5=ap/a    | h1 h4 h5
          h1 h2 h3 h4                                | h1 h2 h3
          """)
  void theControllersAreSpreadOverRegionsAndZones(String hosts, String controllers) {
    assertThat(init(hosts + " --insecure")).doesNotContain("zone");

    assertThat(settings("h1").get("controller.quorum.bootstrap.servers").split(":9093,?"))
        .containsExactly(controllers.split(" "));
  }

  @Test
  void controllersInTwoZonesGetAWarning() {
    assertThat(init("h1=a h2=a h3=b --insecure")).contains("stops without zone a");
  }

  @Test
  void theNodesAndTheAdministratorStaySuperUsers() {
    init("h1 --set super.users=User:alice --set ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/");

    assertThat(settings("h1")).containsEntry("super.users", "User:node;User:admin;User:alice");
  }

  @Test
  void aCertificateHasEveryAdvertisedName() {
    init(
        "h1 --bootstrap-name kafka --set advertised.listeners=CLIENTS://{host}.example.com:9092,CONTROLLER://h1:9093,NODES://h1:9094,PASSWORDS://h1:9095");

    assertThat(Facts.of(Pem.certificates(file("h1/node.pem")).getFirst(), Instant.now()).hosts())
        .containsExactly("h1", "h1.example.com", "kafka");
  }

  @Test
  void aNewHostTakesOverTheIdOfALostOneAndJoinsTheQuorum() throws IOException {
    init("h1=a h2=b h3=c --insecure");
    Files.writeString(file("h2/server.properties"), "num.partitions=5\n", APPEND);

    String steps = init("h4 --replace h1");
    init("h4 --replace h1");

    assertThat(steps).containsSubsequence("quorum remove 1", "quorum add 1 --endpoint h4:9093");
    assertThat(settings("h4")).containsEntry("node.id", "1").containsEntry("broker.rack", "a");
    assertThat(NodeProperties.read(file("h4/first-start.properties")))
        .containsEntry("new.host", "h4")
        .doesNotContainKey("initial.controllers");
    assertThat(settings("h2"))
        .containsEntry("controller.quorum.bootstrap.servers", "h4:9093,h2:9093,h3:9093")
        .containsEntry("num.partitions", "5");
    assertThat(file("h1")).doesNotExist();
    assertThat(profiles().named("prod").bootstrap()).isEqualTo("h4:9092,h2:9092,h3:9092");
  }

  @Test
  void aStoppedBrokerIsRemovedAndItsIdIsNotUsedAgain() throws IOException {
    int port;
    try (var broker = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      port = broker.getLocalPort();
      init("127.0.0.2 127.0.0.1 127.0.0.3 --controllers 127.0.0.2 --insecure --base-port " + port);
      Map<Path, String> before = contents();

      assertThatThrownBy(() -> init("--remove 127.0.0.1")).hasMessageContaining("still accepts");
      assertThat(contents()).isEqualTo(before);
    }
    init("--remove 127.0.0.1");
    init("--remove 127.0.0.1");

    assertThat(file("127.0.0.1")).doesNotExist();
    assertThat(profiles().named("prod").bootstrap())
        .isEqualTo("127.0.0.2:%s,127.0.0.3:%s", port, port);
    init("127.0.0.1 --add");
    init("127.0.0.4 --replace 127.0.0.3");
    assertThat(settings("127.0.0.1")).containsEntry("node.id", "4");
    assertThat(settings("127.0.0.4")).containsEntry("node.id", "3");
  }

  @Test
  void aPlanOfRelease07KeepsItsControllersUntilTheyAreChanged() throws IOException {
    Files.createDirectories(file(""));
    String node = "{'host':'%s','rack':'%s','roles':'%s','settings':{}}";
    Files.writeString(
        file("plan.json"),
        ("{'cluster_id':'c','directory_ids':['x','y','z'],'secure':false,'base_port':9092,"
                + "'config_dir':'/etc/millrace','replicas':3,'nodes':[%s,%s,%s,%s]}")
            .formatted(
                node.formatted("h1", "a", "broker,controller"),
                node.formatted("h2", "a", "broker,controller"),
                node.formatted("h3", "b", "broker,controller"),
                node.formatted("h4", "c", "broker"))
            .replace('\'', '"'));

    assertThat(init("h1=a h2=a h3=b h4=c --insecure")).contains("stops without zone a");
    assertThat(NodeProperties.read(file("h2/first-start.properties")))
        .containsEntry("initial.controllers", "1@h1:9093:x,2@h2:9093:y,3@h3:9093:z");

    assertThat(init("--add --controllers h1,h3,h4"))
        .containsSubsequence("quorum add 4 --endpoint h4:9093", "quorum remove 2")
        .doesNotContain("zone");
    assertThat(settings("h2")).containsEntry("process.roles", "broker");
    assertThat(settings("h4").get("listeners")).contains("CONTROLLER://:9093");
  }

  @Test
  void aRunInAMovedDirectoryCorrectsItsPathsAndTheProfile() throws IOException {
    Path former = home.resolve("former/prod");
    initIn(former, "h1");
    Files.move(former, file(""));

    init("--json");

    assertThat(NodeProperties.read(file("admin.properties")))
        .containsEntry("ssl.keystore.location", file("admin.pem").toString())
        .containsEntry("ssl.truststore.location", file("ca.pem").toString());
    assertThat(profiles().named("prod").commandConfig())
        .isEqualTo(file("admin.properties").toString());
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
          h1 --set ssl.client.auth=none     | nodes are anonymous
          h1 --set ssl.keystore.type=JKS    | PEM without a password
          h1 --set ssl.principal.mapping.rules=RULE:^OU=(.*)$/$1/ | no principal
          h1 --ca-key key.pem               | needs --ca
          h1 --ca ca.pem --insecure         | has no certificates
          h1 --bootstrap-name a/b           | neither a host name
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
          h4 --replace h9                   | not a host of this cluster
          h2 --replace h1                   | already node 2
          h4 h5 --replace h1                | one new host
          --remove h9                       | not a host of this cluster
          --remove h1                       | is a controller
          h4 --remove h1                    | no other change
          --add --controllers h1,h2         | 2 controllers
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

  /// @return the standard error
  private String init(String words) {
    return initIn(home.resolve("prod"), words);
  }

  private String initIn(Path directory, String words) {
    List<String> arguments = new ArrayList<>(List.of(words.split(" ")));
    arguments.add("--dir=" + directory);
    var err = new ByteArrayOutputStream();
    var console = Console.to(InputStream.nullInputStream(), OutputStream.nullOutputStream(), err);
    var command = new ClusterInit(console, this::profiles);
    assertThat(CommandLine.populateCommand(command, arguments.toArray(String[]::new)).call())
        .isZero();
    return err.toString(UTF_8);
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

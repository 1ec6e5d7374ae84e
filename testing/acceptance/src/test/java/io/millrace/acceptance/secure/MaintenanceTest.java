package io.millrace.acceptance.secure;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.FreePorts;
import io.millrace.acceptance.harness.ManualPage;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Runs the manual's recipes for clusters of `cluster init`.
@OnlyMillrace
class MaintenanceTest {
  private static final String HEALTH = "millrace health --wait 300 --strict --profile ";
  private static final String SHOP =
      """
      millrace topic create orders --profile prod
      millrace cert create shop --dir prod
      millrace acl allow CN=shop producer topic orders --profile prod
      """;

  private final LoopbackHosts hosts = new LoopbackHosts();

  @AfterEach
  void stop() {
    hosts.close();
  }

  @Test
  void theCertificatesAndTheCaAreReplacedWhileAnApplicationWrites() throws IOException {
    List<String> blocks = new ManualPage("operate/maintenance.md").blocks("sh");
    hosts.run("cluster prod h1 h2 h3\n" + HEALTH + "prod\n" + SHOP + "cp prod/admin.pem prod/old");
    String writer =
        """
        until [ -e done ]; do
          cp prod/shop.pem prod/deployed
          echo x | client prod/deployed -P -b h1:9092,h2:9092,h3:9092 -t orders
          sleep 2
        done
        """;

    try (Program.Running writing = hosts.shell(writer).start()) {
      blocks.subList(1, 6).forEach(hosts::run);
      Await.until(
          "every node rejects the old CA",
          Await.PATIENCE.multipliedBy(2),
          () -> hosts.attempt("client prod/old -L -m 5 -b h1:9092,h2:9092,h3:9092").exitCode(),
          status -> status != 0);
      hosts.run("touch done");
      writing.awaitEnd(Await.PATIENCE).expectSuccess();
    }

    hosts.run("stop h1; restart h1\n" + HEALTH + "prod");
    assertThat(hosts.run("grep -c 'BEGIN CERT' hosts/h1/ca.pem").strip()).isEqualTo("1");
  }

  @Test
  void aLostDirectoryIsRebuiltFromTheHosts() throws IOException {
    List<String> blocks =
        new ManualPage("operate/maintenance.md")
            .blocks("sh").stream()
                .map(it ->
                    it.replace(" h2 h3", "")
                        .replace("ssh $host sudo tar -C /etc/millrace", "tar -C hosts/$host")
                        .replace("cluster init h1", "cluster init h1 --base-port 9092"))
                .toList();
    hosts.run("cluster prod h1\n" + HEALTH + "prod\nmv prod lost");

    hosts.run(blocks.get(9));
    blocks.subList(2, 6).forEach(hosts::run);

    hosts.run(HEALTH + "prod");
    hosts.run(
        "cmp lost/metrics.token prod/metrics.token; millrace cluster init --add h2 --dir prod");
    assertThat(hosts.run("grep cluster.id= prod/h2/first-start.properties"))
        .isEqualTo(hosts.run("grep cluster.id= lost/h1/first-start.properties"));
  }

  @Test
  void aControllerMovesToAnotherZoneAndALostHostIsReplaced() throws IOException {
    List<String> blocks = new ManualPage("operate/maintenance.md").blocks("sh");
    assertThat(
            hosts.run(
                "cluster prod h1=a h2=a h3=b h4=c --controllers h1,h2,h3\n" + HEALTH + "prod"))
        .contains("losing zone a", "--controllers 127.0.0.11,127.0.0.13,127.0.0.14");
    hosts.run("millrace topic create orders --profile prod");
    hosts.run("echo first | millrace produce orders --profile prod");

    hosts.run(blocks.get(6));
    assertThat(hosts.run(HEALTH + "prod")).doesNotContain("losing zone", "observer");

    hosts.run("stop h1 KILL\n" + blocks.get(7));
    hosts.run("mkdir moved; mv prod moved; cd moved\n" + blocks.get(8));
    hosts.run("stop h3 KILL; echo second | millrace produce orders --timeout 90 --profile prod");
    assertThat(hosts.run("millrace consume orders --from-beginning -n 2 --profile prod").lines())
        .containsExactly("first", "second");
  }

  @Test
  void twoClustersServeOneApplicationButNotEachOthersNodes() throws IOException {
    List<String> blocks =
        new ManualPage("secure/two-clusters.md")
            .blocks("sh").stream()
                .map(it ->
                    it.replaceAll("[ ,]h[2356](:9092)?", "")
                        .replace("/etc/millrace", "$PWD/hosts/$2"))
                .toList();
    hosts.run("cluster eu h1; cluster us h4\n" + HEALTH + "eu\n" + HEALTH + "us");
    hosts.run(SHOP.replace("--profile prod", "--profile eu").replace("--dir prod", "--dir eu"));

    blocks.forEach(hosts::run);

    for (String key : List.of("eu/h1/node.pem", "eu/admin.pem")) {
      String list = "millrace acl list --timeout 5 --profile us -X ssl.keystore.location=" + key;
      assertThat(hosts.attempt(list).exitCode()).isNotZero();
    }
    assertThat(hosts.run("cat h4.log")).contains("CN=node is a super user, but its certificate");

    // A client of a CA that only eu trusts, and one without an ACL.
    hosts.run(
        """
        millrace cert create guest --dir third
        millrace cert trust us/ca.pem third/ca.pem --dir eu
        push h1 eu/h1/*.pem; restart h1; cp third/guest.pem eu
        millrace cert create idle --dir eu
        """
            + HEALTH
            + """
            eu
            for name in guest idle shop; do
              (while [ -e h1.pid ]; do sleep 1; done | client eu/$name.pem -P -b h1:9092 -t orders) > /dev/null 2>&1 &
            done
            """);
    for (String command : List.of("reverse", "failover")) {
      Await.until(
          "the plan names the principals",
          () -> hosts.attempt("millrace link " + command + " dr --profile us 2>&1").out(),
          plan ->
              plan.matches("(?s).*CN=guest[^\n]*is not trusted.*CN=idle[^\n]*no ACL.*")
                  && !plan.contains("CN=shop"));
    }

    hosts.run("millrace link reverse dr --execute --timeout 90 --profile us");
    hosts.run("echo moved | client eu/shop.pem -P -b h4:9092 -t orders");
    assertThat(hosts.run("millrace consume orders --from-beginning -n 1 --profile us").strip())
        .isEqualTo("moved");
  }

  @Test
  void aWorkerWithItsOwnAclsRunsTheFirstConnectorAndARestoreNeedsNoProfile() throws IOException {
    List<String> blocks = new ManualPage("use/connect.md").blocks("sh");
    hosts.run(
        "cluster prod h1 --set tier.store=file://$PWD/store\n" + HEALTH + "prod\n" + blocks.get(2));
    String worker =
        "exec %s --profile prod -X ssl.keystore.location=prod/connect.pem --listener 127.0.0.1:%s"
            .formatted(blocks.getFirst().strip(), FreePorts.chooseOne());

    try (Program.Running running = hosts.shell(worker).start()) {
      Await.until("the worker is ready", running::err, log -> log.contains("worker ready"));
      String example =
          blocks
              .get(1)
              .replace("/tmp/", "$PWD/")
              .replaceAll("(?m)^millrace .*", "$0 --profile prod");
      assertThat(hosts.run(example)).contains("hello");
    }

    // The command reads the brokers' settings before it lists the store.
    String restore =
        "XDG_CONFIG_HOME=$PWD/none millrace tier restore -c hosts/h1/server.properties";
    assertThat(hosts.attempt(restore).err()).contains("holds no topic");
  }
}

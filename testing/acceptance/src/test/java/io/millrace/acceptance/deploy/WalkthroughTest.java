package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.ManualPage;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/start/cluster.md` as written. Each host is a container with systemd,
/// sshd and its own address, and the administrator's machine is another one.
@OnlyMillrace
@WithPodman
class WalkthroughTest {
  private static final Duration STEP_TIME = Duration.ofMinutes(8);
  private static final String HEALTHY = "millrace health --wait 300 --strict --profile prod";

  @Test
  void theClusterRunsAndNeverFormatsADiskAgain(Podman podman) throws IOException {
    String network = Suite.unique("hosts");
    podman.run("network", "create", network);
    Path keys = podman.newVolume();
    Container admin =
        machine(podman, network, keys, "admin")
            .with("MILLRACE_AOT", "off")
            .options("--workdir=/root")
            .options(
                "--volume="
                    + Podman.DISTRIBUTION.resolveSibling("millrace.deb")
                    + ":/root/millrace.deb:ro")
            .start(Podman.BASE, "sleep", "infinity");
    admin.await("rm -rf /opt/java");
    admin.shell(
        """
        dpkg -i millrace.deb
        ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519
        cp .ssh/id_ed25519.pub .ssh/authorized_keys
        echo StrictHostKeyChecking=accept-new >.ssh/config
        """);
    List<Container> hosts = new ArrayList<>();
    for (String name : List.of("h1", "h2", "h3", "h4")) {
      hosts.add(
          machine(podman, network, keys, name)
              .options("--systemd=always")
              .start(Podman.BASE, "/lib/systemd/systemd"));
    }
    for (Container host : hosts) {
      host.await("systemctl is-active ssh");
      host.shell(
          "rm -r /opt/java; systemctl set-environment MILLRACE_AOT=off MILLRACE_OPTS=$MILLRACE_OPTS");
    }

    for (String block : new ManualPage("start/cluster.md").blocks("sh")) {
      Program.Ended ended = admin.exec(List.of("bash", "-ec", block)).within(STEP_TIME).run();
      assertThat(ended.exitCode()).as(() -> block + ended + journals(hosts)).isZero();
    }

    hosts.getLast().await("journalctl -u millrace | grep 'ready on'");
    String options = " --timeout 90 --profile prod";
    assertThat(admin.shell("millrace broker list" + options)).contains("h4");
    assertThat(admin.shell("millrace consume orders --from-beginning -e" + options).lines())
        .containsOnly("first", "second", "third");
    assertThat(admin.exec(List.of("kcat", "-L", "-m2", "-bh1:9092")).run().exitCode()).isNotZero();
    assertThat(hosts.getFirst().shell("cat /var/log/millrace/audit.log")).contains("CN=shop");

    refusesAnEmptyDisk(admin, hosts.get(1), "h2");
    refusesAnEmptyDisk(admin, hosts.get(3), "h4");
  }

  private static List<String> journals(List<Container> hosts) {
    return hosts.stream().map(host -> host.shell("journalctl -u millrace -n 30 -o cat")).toList();
  }

  private static Container machine(Podman podman, String network, Path keys, String name) {
    return new Container(
        podman,
        "--network=" + network,
        "--hostname=" + name,
        "--network-alias=" + name,
        "--memory=2g",
        "--cap-add=AUDIT_WRITE",
        "--volume=" + keys + ":/root/.ssh");
  }

  private static void refusesAnEmptyDisk(Container admin, Container host, String name) {
    host.shell("systemctl stop millrace; mv /var/lib/millrace /var/lib/unmounted");
    admin.shell("scp -r prod/%s %s:again".formatted(name, name));
    host.shell("install -o millrace -m 600 /root/again/* /etc/millrace; systemctl start millrace");
    host.await("journalctl -u millrace | grep 'shows that it has run before'");

    // As on a reinstalled host.
    host.shell("systemctl stop millrace; rm /var/lib/millrace-state/*; systemctl start millrace");
    host.await("journalctl -u millrace | grep 'has it registered'");

    // rmdir fails if the node has written anything.
    host.shell(
        """
        systemctl stop millrace
        systemctl reset-failed
        rmdir /var/lib/millrace
        mv /var/lib/unmounted /var/lib/millrace
        systemctl start millrace
        """);
    host.await("[ $(journalctl -u millrace | grep -c 'ready on') = 2 ]");
    admin.exec(List.of("sh", "-c", HEALTHY)).within(STEP_TIME).run().expectSuccess();
  }
}

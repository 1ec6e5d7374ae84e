package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.OnlyMillrace;
import org.junit.jupiter.api.Test;

/// The Debian package on a Debian that systemd runs.
@OnlyMillrace
@WithPodman
class SystemdTest {
  private static final String MAIN_PID = "$(systemctl show -P MainPID millrace)";

  @Test
  void theServiceKeepsItsRecordsThroughACrashAndAPurge(Podman podman) {
    String volume =
        "--volume=" + Podman.DISTRIBUTION.resolveSibling("millrace.deb") + ":/millrace.deb:ro";
    Container host =
        new Container(podman, "--systemd=always", "--network=none", "--memory=2g", volume)
            .start(Podman.BASE, "/lib/systemd/systemd");
    host.await("systemctl is-active multi-user.target");
    host.shell("rm -r /opt/java; dpkg -i /millrace.deb");
    assertThat(host.shell("systemctl show -P ActiveState millrace")).isEqualTo("inactive\n");

    host.shell(
        "MILLRACE_AOT=off env | grep ^MILLRACE_ >/etc/millrace/environment; systemctl enable --now millrace");
    awaitStarts(host, 1);
    host.assertServes("-b 127.0.0.1");
    assertThat(host.shell("stat -c %U /proc/" + MAIN_PID)).isEqualTo("millrace\n");
    assertThat(host.shell("stat -c '%U:%G %a' /var/lib/millrace /etc/millrace/server.properties"))
        .isEqualTo("millrace:millrace 750\nroot:millrace 640\n");
    assertThat(host.shell("systemctl show -P UMask millrace")).isEqualTo("0027\n");
    assertThat(host.shell("dpkg-query -Wf '${Conffiles}' millrace")).contains("server.properties");

    String release05 = "0.1.0~SNAPSHOT+20991231000000.98f1fa0e";
    host.shell("dpkg --compare-versions $(dpkg-query -Wf '${Version}' millrace) gt " + release05);

    host.shell("kill -KILL " + MAIN_PID);
    awaitStarts(host, 2);
    assertThat(host.shell("kcat -C -c 1 -m 30 -b 127.0.0.1 -t orders")).isEqualTo("one\n");
    assertThat(host.shell("millrace --version")).startsWith("millrace ");

    assertThat(host.shell("systemctl stop millrace; systemctl show -P Result millrace"))
        .isEqualTo("success\n");
    assertThat(host.shell("dpkg --purge millrace >&2; ls /usr/bin /var/lib/millrace").lines())
        .contains("orders-0")
        .doesNotContain("millrace");
  }

  private static void awaitStarts(Container host, int count) {
    host.await(
        "journalctl -u millrace | tee /tmp/log; [ $(grep -c 'ready on' /tmp/log) = "
            + count
            + " ]");
  }
}

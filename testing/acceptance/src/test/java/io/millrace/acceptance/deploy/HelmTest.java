package io.millrace.acceptance.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// The chart in a real control plane, with its pods under podman.
@OnlyMillrace
@WithPodman
class HelmTest {
  private static final String CHART = ChartTest.CHART.toString();

  private static Podman podman;
  private static PodNames names;
  private static ControlPlane api;

  private final Kubelet kubelet = new Kubelet(api, podman, names);
  private String release = "kafka";
  private String client = "-b localhost";
  private boolean installed;

  @BeforeAll
  static void startControlPlane(Podman shared) throws IOException {
    podman = shared;
    names = new PodNames(podman.newVolume());
    names.resolve("kubernetes.default.svc.cluster.local", Podman.HOST);
    api = new ControlPlane(podman);
    api.start();
    for (int i = 0; i < 4; i++) {
      String node = "metadata: {name: node-%d, labels: {topology.kubernetes.io/zone: zone-%d}}";
      api.send("POST", "/api/v1/nodes", node.formatted(i, i % 3));
    }
  }

  @AfterEach
  void removeRelease() {
    if (!installed) {
      return;
    }
    kubelet.close();
    api.helm("uninstall", release, "--ignore-not-found").expectSuccess();
    Await.untilTrue(
        "no pod is left",
        () ->
            api.send("DELETE", ControlPlane.NAMESPACE + "/pods", "gracePeriodSeconds: 0")
                .get("items")
                .isEmpty());
  }

  @AfterAll
  static void stopControlPlane() {
    api.close();
  }

  @Test
  void aClusterKeepsItsRecordsThroughARollAndAScaleOut() {
    installWithRecords(
        "racks.enabled=true,external.enabled=true,external.allowUnauthenticated=true");
    assertThat(broker(1).shell("kcat -L -m 30 -b localhost:9094")).contains(Podman.HOST + ":30094");

    List<String> stopped = new ArrayList<>();
    kubelet.beforeStop =
        pod -> {
          assertThat(kubelet.container(pod).shell("kcat -L -m 30 -b localhost -t orders"))
              .containsPattern("(?s)(isrs: \\d,\\d,\\d.*){3}");
          stopped.add(pod);
        };
    apply("config.num\\.partitions=2");
    apply("brokers.replicas=4");

    assertThat(stopped).containsExactly("kafka-broker-2", "kafka-broker-1", "kafka-broker-0");
    assertThat(admin("broker list")).contains("zone-0", "zone-1", "zone-2", "kafka-broker-3");
    assertRecords();
    assertThat(upgrade("brokers.replicas=3").err()).contains("broker drain");
    assertThat(upgrade("controllers.replicas=1").err()).contains("cannot be lowered");
    assertThat(upgrade("controllers.separate=true").err()).contains("installed layout");
  }

  @Test
  void aColdStartAfterALostVolumeCreatesNoSecondCluster() throws IOException {
    release = "lost";
    installWithRecords("brokers.replicas=3");
    for (String pod : kubelet.pods()) {
      kubelet.kill(pod);
    }
    kubelet.loseVolume("lost-broker-0");
    kubelet.pending.addAll(List.of("lost-broker-1", "lost-broker-2"));
    kubelet.until("the empty node waits", () -> broker(0).log().contains("volume is empty"));
    kubelet.pending.clear();
    kubelet.awaitRollout("lost-broker");

    assertThat(broker(0).log()).doesNotContain("creating cluster");
    completeHealth();
    assertRecords();
  }

  @Test
  void aPodWaitsForAMissingBrokerUnlessTheReleaseIsUninstalled() throws IOException {
    release = "wait";
    installWithRecords("brokers.replicas=3");
    kubelet.pending.add("wait-broker-0");
    kubelet.kill("wait-broker-0");
    Container waiting = broker(2);
    api.send("DELETE", ControlPlane.NAMESPACE + "/pods/wait-broker-2", "{}");
    kubelet.until(
        "the hook refuses",
        () -> waiting.shell("cat /tmp/pre-stop.log || true").contains("orders"));
    waiting.shell("echo more | kcat -P -m 30 -b localhost -t orders -X acks=all");

    api.helm("uninstall", release).expectSuccess();
    names.resolve("wait-nodes.streams.svc.cluster.local", null);
    kubelet.until("all pods stop", () -> kubelet.pods().isEmpty());
  }

  @Test
  void separateControllersWithTlsScramTieringAndTheConsole() throws IOException {
    release = "secure";
    client =
        "-b localhost:9091 -X security.protocol=sasl_ssl -X ssl.ca.location=/mnt/tls/ca.crt"
            + " -X sasl.mechanism=PLAIN -X sasl.username=millrace"
            + " -X sasl.password=$(sha256sum </mnt/users/millrace | cut -c -64)";
    String domain = ".secure-nodes.streams.svc.cluster.local";
    Path files = podman.newVolume();
    Certificates.create(files, "DNS:*" + domain + ",DNS:localhost");
    String certificate = Files.readString(files.resolve("node.crt"));
    String key = Files.readString(files.resolve("node.key"));
    api.createSecret("tls", Map.of("tls.crt", certificate, "tls.key", key, "ca.crt", certificate));
    api.createSecret("users", Map.of("millrace", "a\"b\\c $d", "admin", "one,two]\n"));
    installWithRecords(
        "controllers.separate=true,tls.secretName=tls,auth.secretName=users,console.enabled=true,"
            + "external.enabled=true,external.type=LoadBalancer,external.host=secure-broker-{id}"
            + domain
            + ",tiering.store=file:/mnt/cold,extraVolumes[0].name=cold,extraVolumes[0].emptyDir.medium=,"
            + "extraVolumeMounts[0].name=cold,extraVolumeMounts[0].mountPath=/mnt/cold");

    String scram =
        "millrace topic list -b localhost:9094 --command-config /mnt/chart/client.properties"
            + " -X sasl.mechanism=SCRAM-SHA-512 -X 'sasl.jaas.config=org.apache.kafka.common.security"
            + ".scram.ScramLoginModule required username=admin password=\"%s\";' 2>&1 || true";
    assertThat(broker(0).shell(scram.formatted("one,two]"))).contains("orders");
    assertThat(broker(0).shell(scram.formatted("wrong"))).containsIgnoringCase("authentication");
    assertThat(
            broker(0)
                .shell("curl -fsS --compressed --cacert /mnt/tls/ca.crt https://localhost:9292/"))
        .contains("<html");
    admin("topic create cold -c remote.storage.enable=true");

    apply("config.num\\.partitions=2");
    kubelet.awaitRollout("secure-controller");
    assertRecords();
  }

  @Test
  void scalingNamesTheStoredSettingsThatAreLeftOver() {
    release = "grow";
    installWithRecords("brokers.replicas=1,controllers.replicas=1");
    apply("brokers.replicas=3");
    String remedy = "config set broker default min.insync.replicas=2";
    assertThat(completeHealth()).contains(remedy);
    admin(remedy);

    admin("broker drain 2 --execute");
    // With the settings of three brokers, no other pod restarts.
    String settings =
        "config.default\\.replication\\.factor=3,config.offsets\\.topic\\.replication\\.factor=3,"
            + "config.transaction\\.state\\.log\\.replication\\.factor=3,"
            + "config.transaction\\.state\\.log\\.min\\.isr=2,config.min\\.insync\\.replicas=2";
    upgrade("brokers.replicas=2,allowScaleIn=true," + settings).expectSuccess();
    kubelet.until("the broker stops", () -> kubelet.pods().size() == 2);
    admin("broker remove 2");
    apply("brokers.replicas=3");

    assertThat(admin("partition balance --sample 0")).contains("millrace broker uncordon 2");
    admin("broker uncordon 2");
    Await.until(
        "a move", () -> admin("partition balance --sample 0"), plan -> plan.contains("-> [2]"));
    assertThat(completeHealth()).doesNotContain("overrides");
    assertRecords();
  }

  @Test
  void healthNamesTheUsersThatDifferFromTheSecret() throws IOException {
    release = "edited";
    api.createSecret("edited", Map.of("millrace", "nodes", "alice", "old", "carol", "kept"));
    apply("brokers.replicas=1,controllers.replicas=1,auth.secretName=edited");
    api.send(
        "PATCH",
        ControlPlane.NAMESPACE + "/secrets/edited",
        "{stringData: {alice: new, bob: added, empty: ''}, data: {binary: Yf/+}}");
    kubelet.kill("edited-broker-0");
    kubelet.awaitRollout("edited-broker");

    assertThat(completeHealth())
        .contains("user password alice", "user add bob")
        .doesNotContain("carol");
  }

  @Test
  void theNodesPasswordRotatesInThreeRolls() throws IOException {
    release = "rotate";
    String login =
        "-b localhost:9091 -X security.protocol=sasl_plaintext -X sasl.mechanism=PLAIN"
            + " -X sasl.username=%s -X sasl.password=$(printf %s | sha256sum | cut -c -64)";
    client = login.formatted("millrace", "old");
    api.createSecret("rotated", Map.of("millrace", "old"));
    installWithRecords(
        "brokers.replicas=2,controllers.replicas=1,auth.secretName=rotated,config.ssl\\.key\\.password=x");
    assertThat(broker(0).shell("cat /tmp/server.properties").lines())
        .contains("ssl.key.password=x");

    assertThat(upgrade("auth.nodeUsers={millrace,millrace-2}").err())
        .contains("has no key millrace-2");
    api.send("PATCH", ControlPlane.NAMESPACE + "/secrets/rotated", "stringData: {millrace-2: new}");
    assertThat(upgrade("auth.nodeUsers={millrace-2}").err()).contains("three upgrades");
    upgrade("auth.nodeUsers={millrace,millrace-2}").expectSuccess();
    assertThat(upgrade("auth.nodeUsers={millrace-2,millrace}").err()).contains("three upgrades");
    kubelet.awaitRollout("rotate-broker");
    apply("auth.nodeUsers={millrace-2,millrace}");
    apply("auth.nodeUsers={millrace-2}");

    assertThat(broker(0).shell("kcat -L " + client + " 2>&1 || true"))
        .contains("Authentication failed");
    client = login.formatted("millrace-2", "new");
    assertRecords();

    api.send(
        "PATCH", ControlPlane.NAMESPACE + "/secrets/rotated", "stringData: {millrace-2: edited}");
    kubelet.kill("rotate-broker-1");
    kubelet.until(
        "the pod names the cause",
        () -> broker(1).log().contains("password of millrace-2 has changed"));
  }

  private Program.Ended upgrade(String values) {
    Program.Ended ended =
        api.helm(
            "upgrade",
            "--install",
            "--reuse-values",
            release,
            CHART,
            "--set",
            "image.repository=localhost/millrace,image.tag=latest,auth.allowUnauthenticated=true,"
                + values);
    installed |= ended.exitCode() == 0;
    return ended;
  }

  private void apply(String values) {
    upgrade(values).expectSuccess();
    kubelet.awaitRollout(release + "-broker");
  }

  private void installWithRecords(String values) {
    apply("config.num\\.partitions=3," + values);
    broker(0).shell("seq 1000 | kcat -P -m 30 -t orders " + client);
  }

  private void assertRecords() {
    assertThat(broker(0).shell("kcat -C -e -m 30 -t orders " + client).lines().distinct())
        .hasSize(1000);
  }

  /// A report in which no check was skipped.
  private String completeHealth() {
    return admin("health --strict --wait");
  }

  private Container broker(int id) {
    return kubelet.container(release + "-broker-" + id);
  }

  private String admin(String command) {
    return broker(0).shell("/mnt/chart/admin " + command);
  }
}

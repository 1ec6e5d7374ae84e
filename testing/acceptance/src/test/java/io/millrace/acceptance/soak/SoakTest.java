package io.millrace.acceptance.soak;

import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.Linking;
import io.millrace.acceptance.harness.NodeProcess;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.harness.TestCluster;
import io.millrace.acceptance.secure.Authority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs for `soak.minutes`. The first third is the warm-up, and the last third must not use more
/// than the second. Class histograms are kept in `target/soak`.
@OnlyMillrace
@Exclusive
@Tag("soak")
class SoakTest {
  private static final int SAMPLES_PER_THIRD = 6;
  private static final double MAX_GROWTH = 1.2;

  /// The collector's threads spin while they wait for each other, so they need real cores.
  private static final String JVM_OPTIONS = "-XX:ActiveProcessorCount=16 -XX:ParallelGCThreads=1";

  /// Its directory stays, for the analysis of a failure.
  @AutoClose("kill")
  private final TestCluster cluster = new TestCluster();

  @AutoClose private final NodeProcess source = Linking.node();
  private final Authority authority = new Authority(cluster.directory());
  private final Path store = cluster.directory().resolve("store");

  @Test
  void resourceUseStaysLevel() throws Exception {
    startCluster(source.serve().bootstrap());
    var shop = new Clients(cluster.bootstrap("CLIENTS"), security("shop"));
    try (SoakLoad load = new SoakLoad(cluster, shop, source)) {
      load.start();

      var samples = sample(Duration.ofMinutes(Long.getLong("soak.minutes", 120)));
      load.drain();

      SoftAssertions softly = new SoftAssertions();
      checkLevel(samples, softly);
      softly.assertThat(load.failures).isEmpty();
      softly.check(() -> cluster.run("health").expectSuccess());
      softly.assertAll();
    }
  }

  private List<ResourceSample> sample(Duration length) throws IOException {
    Path output = Files.createDirectories(Suite.target().resolve("soak"));
    List<ResourceSample> samples = new ArrayList<>();
    long startNanos = System.nanoTime();
    int count = 3 * SAMPLES_PER_THIRD;
    for (int i = 1; i <= count; i++) {
      long dueNanos = startNanos + length.toNanos() / count * i;
      Await.until(
          "sample " + i + " is due",
          length,
          Duration.ofSeconds(1),
          System::nanoTime,
          now -> now >= dueNanos);
      List<ResourceSample> nodes = new ArrayList<>();
      for (NodeProcess node : cluster.nodes()) {
        String name = "node-" + node.id() + "-sample-" + i;
        ResourceSample sample = ResourceSample.of(node, store, output.resolve(name + ".txt"));
        System.out.println(name + ": " + sample);
        nodes.add(sample);
      }
      // Load moves between nodes with leadership, so only the totals are comparable.
      samples.add(nodes.stream().reduce(ResourceSample::plus).orElseThrow());
    }
    return samples;
  }

  private static void checkLevel(List<ResourceSample> samples, SoftAssertions softly) {
    Map<String, Double> before = figures(samples.subList(SAMPLES_PER_THIRD, 2 * SAMPLES_PER_THIRD));
    Map<String, Double> after = figures(samples.subList(2 * SAMPLES_PER_THIRD, samples.size()));
    System.out.println(before + ", then " + after);
    before.forEach((name, value) ->
        softly.assertThat(after.get(name)).as(name).isLessThan(value * MAX_GROWTH));
    softly.assertThat(samples.getLast().faults()).as("handler faults").isZero();
  }

  private static Map<String, Double> figures(List<ResourceSample> samples) {
    ResourceSample first = samples.getFirst();
    ResourceSample last = samples.getLast();
    return Map.of(
        "live heap", mean(samples, ResourceSample::liveHeapBytes),
        "descriptors", mean(samples, ResourceSample::descriptors),
        "disk", mean(samples, ResourceSample::boundedBytes),
        "CPU per request",
            (last.cpuSeconds() - first.cpuSeconds()) / (last.requests() - first.requests()));
  }

  private static double mean(List<ResourceSample> samples, ToLongFunction<ResourceSample> value) {
    return samples.stream().mapToLong(value).average().orElseThrow();
  }

  /// Three nodes with TLS, SCRAM, ACLs and every optional feature. Each sees 16 cores, and all
  /// timers and sizes have their defaults.
  private void startCluster(String linkSource) throws IOException {
    Files.createDirectory(store);
    for (int id = 0; id < 3; id++) {
      NodeProcess node = cluster.add(id).listeners("CLIENTS:SASL_SSL", "QUORUM:SSL");
      node.with(settings(node, linkSource)).jvmOptions(JVM_OPTIONS);
    }
    cluster
        .connect("CLIENTS", security("admin"))
        .dynamicQuorum("QUORUM")
        .start(
            "--add-scram=SCRAM-SHA-512=[name=admin,password=admin-secret]",
            "--add-scram=SCRAM-SHA-512=[name=shop,password=shop-secret]")
        .awaitReady();
  }

  private String settings(NodeProcess node, String linkSource) {
    return """
    broker.rack=zone-%1$d
    log.dirs=%2$s/a,%2$s/b
    audit.log.file=%2$s.audit
    inter.broker.listener.name=CLIENTS
    controller.listener.names=QUORUM
    default.replication.factor=3
    min.insync.replicas=2
    sasl.mechanism.inter.broker.protocol=SCRAM-SHA-512
    listener.name.clients.sasl.enabled.mechanisms=SCRAM-SHA-512
    listener.name.clients.scram-sha-512.sasl.jaas.config=%3$s
    listener.name.quorum.ssl.client.auth=required
    ssl.keystore.type=PEM
    ssl.keystore.location=%4$s
    ssl.truststore.type=PEM
    ssl.truststore.location=%5$s
    authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
    super.users=User:admin;User:CN=node0;User:CN=node1;User:CN=node2
    metrics.listener=127.0.0.1:%6$d
    console.listener=127.0.0.1:%7$d
    tier.store=file:%8$s
    link.remote.source.bootstrap.servers=%9$s
    """
        .formatted(
            node.id(),
            node.directory(),
            login("admin"),
            authority.renew("node" + node.id()),
            authority.ca(),
            node.port("METRICS"),
            node.port("CONSOLE"),
            store,
            linkSource);
  }

  private Map<String, Object> security(String user) {
    return Map.of(
        "security.protocol", "SASL_SSL",
        "sasl.mechanism", "SCRAM-SHA-512",
        "sasl.jaas.config", login(user),
        "ssl.truststore.type", "PEM",
        "ssl.truststore.location", authority.ca().toString());
  }

  private static String login(String user) {
    return "org.apache.kafka.common.security.scram.ScramLoginModule required username=%s password=%<s-secret;"
        .formatted(user);
  }
}

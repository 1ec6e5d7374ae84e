package io.millrace.acceptance.year;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Ledger;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/// The only in-sync replica of a partition is away, and the operator elects a stale one. When the
/// broker returns, possibly after its repair, the records that only it has must be in the trash, or
/// in a stray folder that `health` reports.
final class UncleanElection {
  private static final String TOPIC = "clicks";
  private static final String RESTORED = TOPIC + "-restored";
  private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);

  private UncleanElection() {}

  static void run(Site site, Runbook runbook) throws IOException {
    Cluster cluster = site.primary;
    Host last = site.pick(cluster.brokers());
    Host stale =
        site.pick(
            cluster.brokers().stream()
                .filter(it -> it != last && (it.zone.isEmpty() || !it.zone.equals(last.zone)))
                .toList());
    boolean repaired = site.random.nextInt(3) > 0 && Scaling.isSpare(cluster, last);
    cluster
        .administrator()
        .create(
            new NewTopic(TOPIC, Map.of(0, List.of(last.id, stale.id)))
                .configs(Map.of("min.insync.replicas", "1")));
    write(site);
    stale.stop();
    Wait.until("one replica is in sync", () -> state(cluster).isr().size() == 1);
    List<Ledger.Entry> shared = site.ledger.required(TOPIC);
    write(site);
    List<Ledger.Entry> lastCopies = new ArrayList<>(site.ledger.required(TOPIC));
    lastCopies.removeAll(shared);

    Failures.takeAway(site, last, true);
    stale.start().awaitReady();
    Wait.until("the partition is offline", () -> state(cluster).leader() == null);
    assertThat(cluster.awaitProblem("no_leader").path("remedy").asText())
        .startsWith("start broker " + last.id);
    if (!repaired && site.random.nextBoolean()) {
      // The remedy loses nothing.
      last.resume().awaitReady();
      cluster.awaitHealthy();
      Audit.compare(site, List.of(TOPIC));
      Mistakes.erase(site, TOPIC);
      return;
    }
    site.ledger.release(TOPIC, lastCopies::contains);
    runbook
        .with("TOPIC[:N]", TOPIC + ":0")
        .run("partition elect --unclean", "--accept", "loses-records");
    write(site);
    if (repaired) {
      Failures.repair(site, last);
    }
    last.resume().awaitReady();

    try {
      recover(site, last, lastCopies);
      Audit.compare(site, List.of(TOPIC));
    } finally {
      cluster.awaitHealthy();
      Mistakes.erase(site, TOPIC);
    }
    Scaling.balance(site);
  }

  private static TopicPartitionInfo state(Cluster cluster) {
    return cluster.administrator().describe(TOPIC).partitions().getFirst();
  }

  /// Avoids the shared name, which can lead to a suspended broker until `max.block.ms` has passed.
  private static void write(Site site) {
    var clients = site.applicationClients(site.primary.bootstrap(site.shape.passwords()));
    try (var writer = new Writer(clients, site.ledger, List.of(TOPIC), "none", false)) {
      writer.round();
    }
  }

  private static void recover(Site site, Host host, List<Ledger.Entry> lastCopies)
      throws IOException {
    Cluster cluster = site.primary;
    Callable<List<String>> entries = () -> Mistakes.entries(site, TOPIC, "unclean_election");
    Wait.until(
        "the trash or health reports the last copy of " + lastCopies.size() + " records",
        () -> !entries.call().isEmpty() || strayFolder(cluster, host).isPresent());
    if (Mistakes.entries(site, TOPIC, "unclean_election").isEmpty()) {
      Path folder = strayFolder(cluster, host).orElseThrow();
      String dump =
          site.run(List.of("log", "dump", "--records", "" + folder), "").expectSuccess().out();
      assertThat(dump).contains(lastCopies.stream().map(it -> "record-" + it.id() + ".").toList());
      return;
    }
    cluster.run("trash restore %s --as %s --execute", TOPIC, RESTORED);
    lastCopies.forEach(it -> site.ledger.require(RESTORED, it));
    Audit.compare(site, List.of(RESTORED));
    Mistakes.erase(site, RESTORED);
  }

  /// `health` reports each directory with stray folders, but names only the largest of them.
  private static Optional<Path> strayFolder(Cluster cluster, Host host) throws IOException {
    String problems = cluster.json("health").path("problems").toString();
    return host.folders()
        .filter(it -> it.getFileName().toString().matches(PARTITION + "\\..*-stray"))
        .filter(_ -> problems.contains("space_unused"))
        .filter(
            it -> problems.contains(host.address + "/" + it.getParent().getParent().getFileName()))
        .findFirst();
  }
}

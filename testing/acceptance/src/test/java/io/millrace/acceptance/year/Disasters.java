package io.millrace.acceptance.year;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Clients;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;

/// Losses from which the cluster does not recover by itself, and backups.
final class Disasters {
  private static final String RISKY_DEFAULT = "log.retention.bytes";

  private Disasters() {}

  static void loseQuorum(Site site, Runbook runbook) {
    Cluster cluster = site.primary;
    Host voter = site.pick(cluster.controllers());
    List<Host> lost = cluster.controllers().stream().filter(it -> it != voter).toList();
    List<Host> brokers = cluster.hosts.stream().filter(it -> !it.controller).toList();
    runbook.with("server.properties", voter.properties());
    // A broker may have later metadata than the remaining controller.
    String[] copies = brokers.stream().map(it -> "--from=" + it.disk(0)).toArray(String[]::new);
    var recovery = runbook.command("quorum recover -c server.properties --execute", copies);
    lost.forEach(Host::kill);
    List<Host> emptied = lost.subList(0, 1 + site.random.nextInt(lost.size()));
    emptied.forEach(Host::replaceDisks);
    cluster.awaitProblem("no_controller");
    assertThat(voter.command(recovery).run().err()).contains("is running");
    cluster.hosts.forEach(Host::kill);

    var withoutConsent = runbook.command("quorum recover", "--execute");
    assertThat(voter.command(withoutConsent).run().err()).contains("--accept loses-records");
    site.log("%s", voter.command(recovery).run().expectSuccess().out());
    voter.start();
    brokers.forEach(Host::start);
    emptied.forEach(it -> it.start("--cluster-id", cluster.id(), "--no-initial-controllers"));
    lost.stream().filter(it -> !emptied.contains(it)).forEach(Disasters::startFormerVoter);
    cluster.hosts.forEach(Host::awaitReady);
    for (Host host : lost) {
      runbook.with("2", host.id).with("host2:9093", cluster.controllerEndpoint(host));
      runbook.run("quorum add 2");
    }
    cluster.remedy("metadata_restored");
    if (site.mirror != null) {
      site.mirror.awaitProblem("link_failing");
      runbook.with("us", site.mirror.name).run("link resume");
    }
  }

  /// It may stop once, if it has later metadata than the recovered voter.
  private static void startFormerVoter(Host host) {
    if (!host.start().becomesReady()) {
      host.start();
    }
  }

  /// Settings and permissions that were removed return from a backup file.
  static void restoreBackup(Site site, Runbook runbook) throws IOException {
    Cluster cluster = site.primary;
    Path file = site.directory.resolve("prod.backup");
    Files.deleteIfExists(file);
    runbook.with("prod.backup", file).with("backup.keys", Setup.keyFile(site));
    cluster.run("acl allow auditor read topic orders");
    cluster.run("quota set user auditor consumer_byte_rate=1MB");
    setRiskyDefault(cluster);
    List<String> before = awaitDefinitions(cluster, 2);
    runbook.run("backup create");
    runbook.runOffline("backup verify");
    cluster.run("config unset broker default %s", RISKY_DEFAULT);
    cluster.run("acl remove auditor --execute");
    awaitDefinitions(cluster, 1);

    assertThat(runbook.attempt("backup restore").err()).contains("exposes-data");
    runbook.runRepeatable("backup restore", "--accept", "exposes-data,loses-records");
    Wait.until("the definitions are restored", () -> definitions(cluster), before::equals);
  }

  /// It needs consent, but removes no record.
  private static void setRiskyDefault(Cluster cluster) {
    cluster.run("config set broker default %s=1000000000000 --accept loses-records", RISKY_DEFAULT);
    Wait.until("the default is visible", () -> hasRiskyDefault(cluster));
  }

  private static boolean hasRiskyDefault(Cluster cluster) {
    return cluster.run("config describe broker default").contains(RISKY_DEFAULT);
  }

  private static List<String> awaitDefinitions(Cluster cluster, int mentions) {
    return Wait.until(
        "the changes are visible",
        () -> definitions(cluster),
        all -> all.stream().filter(it -> it.contains("auditor")).count() == mentions);
  }

  private static List<String> definitions(Cluster cluster) {
    return List.of(
        cluster.run("acl list"),
        cluster.run("quota list"),
        cluster.run("user list"),
        hasRiskyDefault(cluster) ? RISKY_DEFAULT : "");
  }

  /// All hosts are lost, including those of a mirror, and a new cluster on other hosts takes over
  /// the store.
  static void loseCluster(Site site, Runbook runbook) throws IOException {
    Cluster lost = site.primary;
    List<String> tiered = Setup.tieredTopics(site);
    // The manifests list a segment by the time that a later one has left the disks.
    var remoteEnds = awaitOffloaded(lost, tiered, Map.of());
    setRiskyDefault(lost);
    List<String> before = definitions(lost);
    lost.run("backup create");
    awaitOffloaded(lost, tiered, remoteEnds);
    boolean deleted = site.random.nextBoolean();
    if (deleted) {
      deleteTieredTopic(site);
    }
    site.clusters().forEach(Cluster::close);
    site.mirror = null;
    site.withdrawn.clear();
    site.applications.abort();
    site.ledger.forgetConsumed(Applications.TOPICS);
    if (site.sharedName != null) {
      site.sharedName.close();
      site.sharedName = null;
    }

    Cluster cluster = site.newCluster(lost.name + "-next");
    site.primary = cluster;
    cluster.init(
        site.shape.brokers(),
        site.shape.dedicatedControllers(),
        Setup.storeSettings(site, "store"),
        Version.CURRENT);
    cluster.resume();
    cluster.awaitHealthy();
    runbook.with("server.properties", cluster.brokers().getFirst().properties());
    String[] consent = {};
    if (deleted) {
      restoreDeletedTopic(site, runbook);
      consent = new String[] {"--accept", "exposes-data,loses-records"};
    }
    runbook.runOffline("backup verify");
    assertThat(runbook.run("backup restore")).contains("not tiered");
    runbook.runRepeatable("backup restore -c server.properties --execute", consent);
    Wait.until("the definitions are restored", () -> definitions(cluster), before::equals);
    if (!site.shape.passwords()) {
      Setup.addCredentials(site, cluster);
    }

    for (String topic :
        Stream.concat(Applications.TOPICS.stream(), site.otherTopics.stream()).toList()) {
      site.ledger.release(
          topic,
          it ->
              it.offset()
                  >= remoteEnds.getOrDefault(new TopicPartition(topic, it.partition()), 0L));
    }
    var ends = cluster.offsets(Applications.TOPICS, OffsetSpec.latest());
    site.committed.replaceAll((partition, offset) -> Math.min(offset, ends.get(partition)));
    Audit.compare(site, tiered);
    removeLostTrash(site);
  }

  /// The lost cluster still owns its deleted topics, so the manual leaves them to the operator.
  private static void removeLostTrash(Site site) {
    List<String> restored =
        Clients.get(site.primary.administrator().admin().listTopics().listings()).stream()
            .map(it -> it.topicId().toString())
            .toList();
    Path store = site.directory.resolve("store");
    Suite.walk(store)
        .filter(it ->
            store.relativize(it).toString().matches("(segments|manifests|owners)/[^/]+/[^/]+"))
        .filter(it -> !restored.contains(it.getFileName().toString()))
        .toList()
        .forEach(Suite::delete);
  }

  /// Waits until the store has marked it as deleted.
  private static void deleteTieredTopic(Site site) {
    site.applications.finish();
    site.primary.run("topic delete %s --accept loses-records", Applications.ORDERS);
    Path manifests = site.directory.resolve("store/manifests/" + Applications.ORDERS);
    Wait.until(
        "the store marks the deletion",
        () -> Suite.walk(manifests).anyMatch(it -> it.toString().endsWith(".trashed")));
  }

  /// Runs the command that `backup verify` advises.
  private static void restoreDeletedTopic(Site site, Runbook runbook) {
    String report = site.run(runbook.command("backup verify"), "").out();
    Matcher advice = Pattern.compile("millrace (tier restore \\S+)").matcher(report);
    assertThat(advice.find()).as(report).isTrue();
    Path properties = site.primary.brokers().getFirst().properties();
    site.primary.run("%s -c %s --execute", advice.group(1), properties);
  }

  /// Waits until each partition's local log begins later than before, and returns those offsets.
  static Map<TopicPartition, Long> awaitOffloaded(
      Cluster cluster, List<String> topics, Map<TopicPartition, Long> before) {
    return Wait.until(
        "segments leave the disks",
        () -> cluster.offsets(topics, OffsetSpec.earliestLocal()),
        now -> now.keySet().stream().allMatch(it -> now.get(it) > before.getOrDefault(it, 0L)));
  }
}

package io.millrace.acceptance.year;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Losses from which the cluster does not recover by itself, and backups.
final class Disasters {
  private Disasters() {}

  static void loseQuorum(Site site, Runbook runbook) {
    Cluster cluster = site.primary;
    Host voter = site.pick(cluster.controllers());
    List<Host> lost = cluster.controllers().stream().filter(it -> it != voter).toList();
    List<Host> brokers = cluster.hosts.stream().filter(it -> !it.controller).toList();
    lost.forEach(Host::kill);
    lost.forEach(Host::replaceDisks);
    cluster.awaitProblem("no_controller");
    cluster.hosts.forEach(Host::kill);

    // A broker may have later metadata than the remaining controller.
    String[] copies = brokers.stream().map(it -> "--from=" + it.disk(0)).toArray(String[]::new);
    runbook.with("server.properties", voter.properties());
    var recovery = runbook.command("quorum recover -c server.properties --execute", copies);
    site.log("%s", voter.command(recovery).run().expectSuccess().out());
    voter.start();
    brokers.forEach(Host::start);
    lost.forEach(it -> it.start("--cluster-id", cluster.id(), "--no-initial-controllers"));
    cluster.hosts.forEach(Host::awaitReady);
    for (Host host : lost) {
      runbook.with("2", host.id).with("host2:9093", cluster.controllerEndpoint(host));
      runbook.run("quorum add 2");
    }
    cluster.remedy("metadata_restored");
  }

  /// Settings and permissions that were removed return from a backup file.
  static void restoreBackup(Site site, Runbook runbook) throws IOException {
    Cluster cluster = site.primary;
    Path file = site.directory.resolve("prod.backup");
    Files.deleteIfExists(file);
    runbook.with("prod.backup", file).with("backup.keys", Setup.keyFile(site));
    cluster.run("acl allow auditor read topic orders");
    cluster.run("quota set user auditor consumer_byte_rate=1MB");
    List<String> before = awaitDefinitions(cluster, 2);
    runbook.run("backup create");
    runbook.runOffline("backup verify");
    cluster.run("acl remove auditor --execute");
    awaitDefinitions(cluster, 1);

    assertThat(runbook.attempt("backup restore").err()).contains("exposes-data");
    runbook.run("backup restore", "--accept", "exposes-data");
    Wait.until("the definitions are restored", () -> definitions(cluster), before::equals);
  }

  private static List<String> awaitDefinitions(Cluster cluster, int mentions) {
    return Wait.until(
        "the changes are visible",
        () -> definitions(cluster),
        all -> all.stream().filter(it -> it.contains("auditor")).count() == mentions);
  }

  private static List<String> definitions(Cluster cluster) {
    return Stream.of("acl list", "quota list", "user list")
        .map(it -> cluster.run("%s", it))
        .toList();
  }
}

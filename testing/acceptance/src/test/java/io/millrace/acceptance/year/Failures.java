package io.millrace.acceptance.year;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;

/// Lost processes, power, disks, brokers and zones, and their repair.
final class Failures {
  private static final String UPLOADS = "uploads";

  private Failures() {}

  /// A rolling restart of some or all nodes.
  static void restart(Site site, Runbook runbook) {
    List<Host> hosts = site.primary.hosts;
    hosts.stream()
        .skip(site.random.nextInt(hosts.size()))
        .forEach(it -> restart(site, runbook, it));
  }

  /// The steps of a rolling upgrade for one node, which starts with its [Host#version].
  static void restart(Site site, Runbook runbook, Host host) {
    runbook.with("server.properties", host.properties()).with("ID", host.id);
    if (host.controller && site.primary.controllers().size() == 1) {
      runbook.run("health --safe-to-stop", "--allow-unavoidable");
    } else {
      runbook.run("health --safe-to-stop");
    }
    host.stop();
    host.start().awaitReady();
  }

  static void crash(Site site, Runbook runbook) {
    Host host = site.pick(site.primary.hosts);
    host.kill();
    host.start().awaitReady();
  }

  /// One node, the primary, or both clusters lose power. The previous release does not sync before
  /// it acknowledges, so with it only one node does.
  static void cutPower(Site site, Runbook runbook) {
    List<Host> all = site.hosts().toList();
    List<Host> one = List.of(site.pick(all));
    List<Host> hosts =
        site.primary.isUpgraded() ? site.pick(List.of(one, site.primary.hosts, all)) : one;
    // Before the undo of a deletion, the applications cannot work.
    var topics = site.primary.partitions().keySet().stream().map(TopicPartition::topic).toList();
    if (topics.containsAll(Applications.TOPICS)) {
      site.applications.saturate();
    }
    site.log("the power of %s fails", hosts);
    Host.cutPower(hosts);
    site.applications.start();
    hosts.forEach(Host::start);
    hosts.forEach(Host::awaitReady);
  }

  static void replaceDisk(Site site, Runbook runbook) {
    Cluster cluster = site.primary;
    Host host = pickReplaceable(site);
    int disk = host.broker ? site.random.nextInt(site.shape.disks()) : 0;
    host.kill();
    host.replaceDisk(disk);
    if (host.controller && disk == 0) {
      host.start("--cluster-id", cluster.id(), "--no-initial-controllers").awaitReady();
      cluster.remedy("voter_replaced");
    } else {
      host.start("--cluster-id", cluster.id()).awaitReady();
    }
    Wait.until(
        "all replicas are in sync",
        () -> runbook.run("partition status"),
        it -> it.contains("are healthy"));
  }

  /// A host is lost for good, and a new one takes over its node id.
  static void replaceHost(Site site, Runbook runbook) throws IOException {
    Cluster cluster = site.primary;
    Host lost = pickReplaceable(site);
    lost.kill();
    cluster.hosts.remove(lost);
    cluster.awaitProblem(lost.broker ? "broker_away" : "voter_silent");
    runbook.with("h5", cluster.newHost(lost.zone)).with("h1", lost.address).with("1", lost.id);
    Host host =
        cluster.install(runbook.runOffline("cluster init", "--json"), Version.CURRENT).getFirst();
    host.start().awaitReady();
    if (host.controller) {
      runbook.with("h5", host.address).with("9093", site.port + 1).run("quorum remove");
      Wait.until(
          "the new node votes", () -> runbook.attempt("quorum add"), it -> it.exitCode() == 0);
    }
    site.updateName();
    site.applications.finish();
  }

  /// Any host but the only controller.
  private static Host pickReplaceable(Site site) {
    boolean quorum = site.primary.controllers().size() > 1;
    return site.pick(site.primary.hosts.stream().filter(it -> quorum || !it.controller).toList());
  }

  static void loseFolder(Site site, Runbook runbook) {
    Host host = site.pick(site.primary.brokers());
    List<TopicPartition> replicas = site.primary.replicasOn(host);
    if (replicas.isEmpty()) {
      return;
    }
    String lost = site.pick(replicas).toString();
    host.stop();
    site.log("%s loses the folder %s", host, lost);
    host.folders().filter(it -> it.endsWith(lost)).forEach(Suite::delete);
    host.start().awaitReady();
  }

  /// Another program fills a disk. If the disk has a large topic, its deletion must end the problem
  /// while that program's file remains.
  static void fillDisk(Site site, Runbook runbook) throws IOException {
    Host host = site.pick(site.primary.brokers());
    boolean deletesTopic = site.random.nextBoolean();
    Path disk = deletesTopic ? writeUploads(site, host) : site.pick(host.disks().toList());
    Path file = disk.resolveSibling("core.dump");
    Files.write(file, new byte[(int) disk.toFile().getUsableSpace() - (1 << 20)]);
    try {
      String remedy = site.primary.awaitProblem("disk_full").path("remedy").asText();
      site.applications.awaitWrites();
      if (deletesTopic) {
        assertThat(remedy).startsWith("delete topics");
        site.primary.run("topic delete %s --accept loses-records", UPLOADS);
        site.ledger.release(UPLOADS, _ -> true);
        Wait.until(
            "the deletion frees the disk",
            () -> site.primary.json("health").path("problems").findValuesAsText("kind"),
            kinds -> !kinds.contains("disk_full"));
      }
    } finally {
      Files.delete(file);
    }
  }

  /// Creates a topic of 16 MiB on this host alone, and returns its log directory.
  private static Path writeUploads(Site site, Host host) {
    site.primary.administrator().create(new NewTopic(UPLOADS, Map.of(0, List.of(host.id))));
    Setup.writeMebibytes(site, UPLOADS, 16);
    return host.folders()
        .filter(it -> it.endsWith(UPLOADS + "-0"))
        .findAny()
        .orElseThrow()
        .getParent();
  }

  /// A broker is down until the repair has replaced its replicas. It returns late, or never.
  static void loseBroker(Site site, Runbook runbook) throws IOException {
    Cluster cluster = site.primary;
    Host host = site.pick(cluster.brokers());
    boolean returns = host.controller || site.random.nextBoolean();
    if (!Scaling.isSpare(cluster, host)) {
      Scaling.addBroker(site, host.zone);
    }
    takeAway(site, host, returns);
    cluster.awaitProblem("broker_away");
    site.applications.awaitWrites();
    repair(site, host);
    if (returns) {
      host.resume().awaitReady();
    } else {
      Wait.until(
          "health advises to remove " + host,
          () -> cluster.awaitProblem("broker_away").toString().contains("broker remove"));
      cluster.remedy("broker_away");
      Scaling.forget(site, host);
    }
    Scaling.balance(site);
  }

  /// Kills a node, or suspends it like a virtual machine if it is going to return.
  static void takeAway(Site site, Host host, boolean returns) {
    if (returns && site.random.nextBoolean()) {
      host.suspend();
    } else {
      host.kill();
    }
  }

  /// Shortens the countdown until the repair has replaced all replicas of an absent broker.
  static void repair(Site site, Host host) {
    Cluster cluster = site.primary;
    cluster.run("config set broker default balancer.repair.after.ms=3000");
    try {
      Wait.until(
          "the replicas of " + host + " are replaced",
          () -> cluster.replicasOn(host),
          List::isEmpty);
      host.repaired = true;
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + cluster.attempt("health").out(), e);
    } finally {
      cluster.run("config unset broker default balancer.repair.after.ms");
    }
  }

  static void loseZone(Site site, Runbook runbook) {
    Cluster cluster = site.primary;
    String zone = site.pick(cluster.brokers()).zone;
    cluster.hosts.stream().filter(it -> it.zone.equals(zone)).forEach(Host::kill);
    cluster.awaitProblem("broker_away");
    site.applications.awaitWrites();
    cluster.resume();
  }
}

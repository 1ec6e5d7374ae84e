package io.millrace.acceptance.year;

import java.io.IOException;
import java.util.List;

/// Adds and removes brokers and partitions, and moves replicas.
final class Scaling {
  static final String BALANCE = "operate/balance.md#Scaling, rebalancing and repair";
  static final String REMOVE = "operate/balance.md#Remove a broker";
  static final String ADD_A_BROKER = "start/cluster.md#Add a broker";

  private Scaling() {}

  /// Whether the other brokers can take this one's replicas, and keep them in three zones.
  static boolean isSpare(Cluster cluster, Host host) {
    return cluster.brokers().size() > 3
        && cluster.brokers().stream().anyMatch(it -> it != host && it.zone.equals(host.zone));
  }

  static List<Host> spareBrokers(Site site) {
    return site.primary.brokers().stream().filter(it -> isSpare(site.primary, it)).toList();
  }

  static void grow(Site site, Runbook runbook) throws IOException {
    addBroker(site, site.pick(site.primary.brokers()).zone);
    balance(site);
  }

  static void addBroker(Site site, String zone) throws IOException {
    Cluster cluster = site.primary;
    String output =
        new Runbook(site, ADD_A_BROKER)
            .with("h4=zone-a", cluster.newHost(zone))
            .runOffline("cluster init", "--json");
    Host host = cluster.install(output, Version.CURRENT).getFirst();
    if (site.otherTopics.contains(Setup.ARCHIVE)) {
      Setup.addOtherFiles(site, host);
    }
    host.start().awaitReady();
  }

  static void balance(Site site) {
    site.primary.awaitHealthy();
    new Runbook(site, BALANCE).runRepeatable("partition balance --execute");
  }

  /// A controller stays, and gets replicas again.
  static void drain(Site site, Runbook runbook) {
    Host host = site.pick(spareBrokers(site));
    runbook.with("4", host.id);
    runbook.runRepeatable("broker drain");
    Wait.until(host + " has no replicas", () -> site.primary.replicasOn(host), List::isEmpty);
    Replicas.checkFreed(site.primary);
    if (host.controller) {
      runbook.run("broker uncordon", Integer.toString(host.id));
      balance(site);
    } else {
      host.stop();
      site.primary.awaitProblem("broker_away");
      runbook.run("broker remove");
      forget(site, host);
    }
  }

  /// The last step in the removal of a broker.
  static void forget(Site site, Host host) {
    site.primary.hosts.remove(host);
    site.updateName();
    if (site.offers("cluster init", "--remove")) {
      new Runbook(site, REMOVE).with("h4", host.address).runOffline("cluster init --remove");
    }
  }

  static void addPartitions(Site site, Runbook runbook) {
    String topic = site.pick(Applications.TOPICS);
    int count = site.primary.administrator().describe(topic).partitions().size();
    site.primary.run("topic alter %s --partitions %s", topic, count + 1);
    Wait.until(
        "the new partition has records",
        () -> site.ledger.required(topic).stream().anyMatch(it -> it.partition() == count));
  }
}

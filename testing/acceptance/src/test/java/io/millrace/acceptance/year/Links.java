package io.millrace.acceptance.year;

import static java.util.stream.Collectors.joining;

import io.millrace.acceptance.harness.BootstrapName;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/// The link to the standby cluster. The applications follow a switch by a shared name. A cluster of
/// the previous release cannot trust another CA, so its applications are restarted instead.
final class Links {
  static final String CREATE = "operate/links.md#Create a link";
  static final String DRILL = "operate/links.md#Drill";
  static final String WAY_BACK = "operate/links.md#The way back";

  private static final String TRUST = "secure/two-clusters.md#1. Trust the other CA";
  private static final String PASSWORD = "SECRET";

  private Links() {}

  /// The settings with which the other cluster's brokers reach this one.
  static List<String> remote(Site site, Cluster cluster, int brokers) {
    String servers =
        IntStream.rangeClosed(1, brokers)
            .mapToObj(it -> cluster.address(it) + ":" + (site.port + 3))
            .collect(joining(","));
    Map<String, String> settings = cluster.passwordSettings("link", PASSWORD);
    settings.put("bootstrap.servers", servers);
    return settings.entrySet().stream()
        .map(it -> "link.remote." + cluster.name + "." + it)
        .toList();
  }

  /// Lets both clusters accept the applications' certificates under one name.
  static void shareName(Site site) throws IOException {
    var runbook =
        new Runbook(site, TRUST)
            .with("eu", site.primary.folder)
            .with("us", site.mirror.folder)
            .with("kafka.example.com", "127.0.0.1");
    runbook.runOffline("cert trust us");
    runbook.runOffline("cert trust eu");
    runbook.runOffline("cert renew --bootstrap-name kafka.example.com --dir eu");
    runbook.runOffline("cert renew --bootstrap-name kafka.example.com --dir us");
    site.primary.installFiles();
    site.mirror.installFiles();
    site.sharedName = new BootstrapName(site.primary.bootstrap(site.shape.passwords()));
  }

  /// Gives the primary's changed CAs to the mirror, if there is one.
  static void updateTrust(Site site, String... options) throws IOException {
    if (site.mirror != null) {
      new Runbook(site, TRUST)
          .with("eu", site.primary.folder)
          .with("us", site.mirror.folder)
          .runOffline("cert trust eu", options);
      site.mirror.installFiles();
    }
  }

  static void create(Site site) {
    for (Cluster cluster : site.clusters()) {
      cluster.runWithInput(PASSWORD, "user add link");
      cluster.run("acl allow link read,describe-configs topic *");
      cluster.run("acl allow link describe,describe-configs group *");
      cluster.run("acl allow link describe,describe-configs,alter cluster");
    }
    List<String> command =
        new Runbook(site, CREATE)
            .with("eu", site.primary.name)
            .with("orders,payments-*", String.join(",", Applications.TOPICS))
            .command("link create");
    Wait.until("the user is known", () -> site.mirror.attempt(command), it -> it.exitCode() == 0);
  }

  static void drill(Site site, Runbook runbook) {
    reverse(site);
    Audit.checkApplications(site);
    site.applications.start();
    reverse(site);
  }

  private static void reverse(Site site) {
    awaitMirrored(site);
    Runbook drill = named(site, new Runbook(site, DRILL));
    drill.run("link reverse dr --profile");
    drill.run("config set");
    drill.runRepeatable("link reverse dr --execute");
    moveApplications(site);
    drill.run("config unset");
  }

  static void failOver(Site site, Runbook runbook) {
    awaitMirrored(site);
    Cluster lost = site.primary;
    // The mirror lacks the last records.
    site.mirror.hosts.forEach(Host::suspend);
    site.applications.awaitWrites();
    lost.hosts.forEach(Host::kill);
    site.mirror.resume();
    Runbook wayBack = named(site, new Runbook(site, WAY_BACK));
    named(site, runbook).run("link failover dr --profile");
    runbook.runRepeatable("link failover dr --execute");
    moveApplications(site);

    lost.resume();
    Wait.until(
        "the report is complete", () -> wayBack.attempt("link report"), it -> it.exitCode() == 0);
    lost.awaitHealthy();
    for (String topic : Applications.TOPICS) {
      releaseDiverged(site, lost, topic);
    }
    Audit.checkApplications(site);
    site.applications.start();
    reverse(site);
  }

  /// The records in a side topic may be missing from its topic, unless the mirror had them.
  private static void releaseDiverged(Site site, Cluster cluster, String topic) {
    String side = topic + ".diverged";
    if (cluster.partitions().containsKey(new TopicPartition(side, 0))) {
      var saved = Audit.read(cluster, cluster.administrator(), List.of(side)).get(side);
      site.log("%s has %s records", side, saved.size());
      // Compaction may have removed a diverged record before a later one of its key was saved.
      boolean compacted = topic.equals(Applications.STOCK);
      site.ledger.release(
          topic,
          it ->
              it.offset()
                      >= site.committed.getOrDefault(new TopicPartition(topic, it.partition()), 0L)
                  && saved.stream()
                      .filter(copy -> copy.key().equals(it.key()))
                      .anyMatch(copy ->
                          copy.id() == it.id()
                              ? copy.valueHash() == it.valueHash()
                              : compacted && copy.id() > it.id()));
      cluster.run("topic delete %s --accept loses-records", side);
    }
  }

  private static Runbook named(Site site, Runbook runbook) {
    return runbook
        .with("eu", site.primary.name)
        .with("us", site.mirror.name)
        .with("CLIENTS", site.shape.passwords() ? "PASSWORDS" : "CLIENTS");
  }

  private static void moveApplications(Site site) {
    if (site.sharedName == null) {
      site.applications.abort();
    }
    Cluster former = site.primary;
    site.primary = site.mirror;
    site.mirror = former;
    // The mirror may lack the latest commits.
    site.ledger.forgetConsumed(Applications.TOPICS);
    site.updateName();
    site.applications.start();
    site.applications.awaitAll();
  }

  /// Waits until the mirror, if there is one, has the idle group's offsets, and so all records up
  /// to the last audit.
  static void awaitMirrored(Site site) {
    if (site.mirror != null) {
      Wait.until(
          "the mirror has " + site.committed,
          () -> Audit.committed(site.mirror),
          it -> it.entrySet().containsAll(site.committed.entrySet()));
    }
  }

  /// A mirror fails if its source has returned with another id.
  static void replaceFailedMirror(Site site, String topic) {
    if (site.mirror != null && !id(site.mirror, topic).equals(id(site.primary, topic))) {
      site.mirror.run("topic delete %s --accept loses-records", topic);
    }
  }

  private static Uuid id(Cluster cluster, String topic) {
    return Wait.until(
        "the id of " + topic, () -> cluster.administrator().describe(topic).topicId(), _ -> true);
  }

  /// Retention may have deleted records before they were mirrored.
  static void acknowledgeGaps(Site site) {
    if (site.mirror != null) {
      site.mirror
          .attempt(new Runbook(site, "operate/links.md#Gaps").command("link resume"))
          .expectSuccess();
    }
  }
}

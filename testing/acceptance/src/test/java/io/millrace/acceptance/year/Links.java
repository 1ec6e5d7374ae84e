package io.millrace.acceptance.year;

import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/// The link to the standby cluster. The applications are restarted with the new primary's address,
/// like clients that never bootstrap again.
final class Links {
  static final String CREATE = "operate/links.md#Create a link";
  static final String DRILL = "operate/links.md#Drill";
  static final String WAY_BACK = "operate/links.md#The way back";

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
    drill.run("link reverse dr --execute");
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
    runbook.run("link failover dr --execute");
    moveApplications(site);
    site.applications.awaitWrites();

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

  /// The records in a side topic may be missing from its topic.
  private static void releaseDiverged(Site site, Cluster cluster, String topic) {
    String side = topic + ".diverged";
    if (cluster.partitions().containsKey(new TopicPartition(side, 0))) {
      var saved = Audit.read(cluster, cluster.administrator(), List.of(side)).get(side);
      site.log("%s has %s records", side, saved.size());
      Set<Long> ids = saved.stream().map(Ledger.Entry::id).collect(toSet());
      site.ledger.release(topic, it -> ids.contains(it.id()));
      if (topic.equals(Applications.STOCK)) {
        // Compaction may have removed a diverged record before a later one of its key was saved.
        site.ledger.release(
            topic,
            it ->
                saved.stream()
                    .anyMatch(later -> later.key().equals(it.key()) && later.id() > it.id()));
      }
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
    site.applications.abort();
    Cluster former = site.primary;
    site.primary = site.mirror;
    site.mirror = former;
    site.ledger.forgetAcceptedJobs();
    site.applications.start();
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

  /// A mirror fails if its source is created again under the same name.
  static void replaceFailedMirror(Site site, String topic) {
    if (site.mirror != null) {
      site.mirror.run("topic delete %s --accept loses-records", topic);
    }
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

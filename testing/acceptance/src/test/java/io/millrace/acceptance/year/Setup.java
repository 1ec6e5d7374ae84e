package io.millrace.acceptance.year;

import io.millrace.acceptance.harness.Clients;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;

/// Creates the clusters, users and topics of a [Shape].
final class Setup {
  /// A topic with one partition that takes a third of a small disk.
  static final String ARCHIVE = "archive";

  private static final int MEBIBYTE = 1 << 20;
  private static final int ARCHIVE_MEBIBYTES = 28;
  private static final int OTHER_FILES_MEBIBYTES = 72;

  private Setup() {}

  static void install(Site site) throws IOException {
    Shape shape = site.shape;
    Files.writeString(keyFile(site), "Q".repeat(43) + "=\n");
    List<String> settings = storeSettings(site, "store");
    if (shape.linked()) {
      site.mirror = site.newCluster("standby");
      List<String> mirrorSettings = storeSettings(site, "standby-store");
      settings.addAll(Links.remote(site, site.mirror, 1));
      mirrorSettings.addAll(Links.remote(site, site.primary, shape.brokers()));
      site.mirror.init(1, 0, mirrorSettings, Version.CURRENT);
    }
    Version version = shape.previousRelease() ? Version.PREVIOUS : Version.CURRENT;
    site.primary.init(shape.brokers(), shape.dedicatedControllers(), settings, version);
    if (shape.linked() && !shape.previousRelease() && site.offers("cert", "trust")) {
      Links.shareName(site);
    }
    site.hosts().forEach(Host::start);
    for (Cluster cluster : site.clusters()) {
      cluster.hosts.forEach(Host::awaitReady);
      cluster.awaitHealthy();
      addCredentials(site, cluster);
      String principal = (shape.passwords() ? "" : "CN=") + Applications.USER;
      cluster.run("acl allow %s producer topic *", principal);
      cluster.run("acl allow %s all transactional-id %s", principal, Applications.USER);
      cluster.run("acl allow %s consumer topic * group *", principal);
    }
    createTopics(site);
    if (shape.smallDisks() && shape.disks() > 1) {
      fillDisksUnevenly(site);
    }
    if (shape.linked()) {
      Links.create(site);
    }
  }

  static Path keyFile(Site site) {
    return site.directory.resolve("backup.keys");
  }

  static List<String> storeSettings(Site site, String store) throws IOException {
    List<String> settings = new ArrayList<>(List.of("backup.key.file=" + keyFile(site)));
    if (site.shape.tiered()) {
      settings.add("tier.store=file:" + Files.createDirectories(site.directory.resolve(store)));
    }
    return settings;
  }

  static void addCredentials(Site site, Cluster cluster) {
    if (site.shape.passwords()) {
      cluster.runWithInput(site.password, "user add " + Applications.USER);
    } else if (site.sharedName == null || cluster == site.primary) {
      site.run(List.of("cert", "create", Applications.USER, "--dir", "" + cluster.folder), "")
          .expectSuccess();
    }
  }

  /// The topics that are tiered, if the cluster has a store.
  static List<String> tieredTopics(Site site) {
    return site.shape.tiered() ? List.of(Applications.ORDERS, Applications.STOCK) : List.of();
  }

  private static void createTopics(Site site) throws IOException {
    var files = new StringBuilder();
    for (String topic : Applications.TOPICS) {
      boolean compacted = topic.equals(Applications.STOCK);
      boolean tiered = tieredTopics(site).contains(topic);
      boolean rolling = site.random.nextBoolean() || compacted || tiered;
      files.append(
          """
          apiVersion: kafka.strimzi.io/v1
          kind: KafkaTopic
          metadata: {name: %s}
          spec:
            partitions: 2
            config: {min.cleanable.dirty.ratio: 0.01%s%s%s}
          ---
          """
              .formatted(
                  topic,
                  rolling ? ", segment.ms: 5000" : "",
                  compacted ? ", cleanup.policy: compact" : "",
                  tiered ? ", remote.storage.enable: true, local.retention.bytes: 1" : ""));
    }
    // After each failure, keys may wait for one lock duration.
    String order =
        site.shape.previousRelease()
            ? ""
            : ", share.order: key, share.record.lock.duration.ms: 15000";
    files.append(
        """
        apiVersion: millrace.io/v1
        kind: KafkaGroup
        metadata: {name: %s}
        spec: {config: {share.auto.offset.reset: earliest%s}}
        """
            .formatted(Applications.QUEUE, order));
    Path file = Files.writeString(site.directory.resolve("topics.yaml"), files);
    site.primary.run("apply -f %s --execute", file);
    Wait.until(
        "the cluster matches its file",
        () -> site.primary.attempt("apply -f %s --check", file).exitCode() == 0);
    Clients clients = site.applicationClients();
    for (String codec : Writer.CODECS) {
      try (var writer = new Writer(clients, site.ledger, Applications.TOPICS, codec, false)) {
        writer.round();
      }
    }
  }

  /// Leaves each broker with one disk on which another copy of the archive would not fit.
  private static void fillDisksUnevenly(Site site) throws IOException {
    site.primary.run("topic create %s -p 1", ARCHIVE);
    site.otherTopics.add(ARCHIVE);
    writeMebibytes(site, ARCHIVE, ARCHIVE_MEBIBYTES);
    var archive = new TopicPartition(ARCHIVE, 0);
    for (Host host : site.primary.brokers()) {
      if (!site.primary.replicasOn(host).contains(archive)) {
        addOtherFiles(site, host);
      }
    }
  }

  static void writeMebibytes(Site site, String topic, int mebibytes) {
    try (var writer =
        new Writer(site.applicationClients(), site.ledger, List.of(), "none", false)) {
      for (int i = 0; i < 2 * mebibytes; i++) {
        writer.write(List.of(site.ledger.draft(topic, 0, "page", MEBIBYTE / 2)));
      }
    }
  }

  /// Another program takes most of one disk.
  static void addOtherFiles(Site site, Host host) throws IOException {
    Path disk = site.pick(host.disks().toList());
    Files.write(
        disk.resolveSibling("other-program.dat"), new byte[OTHER_FILES_MEBIBYTES * MEBIBYTE]);
  }
}

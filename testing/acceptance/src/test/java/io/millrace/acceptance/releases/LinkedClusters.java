package io.millrace.acceptance.releases;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.acceptance.harness.Await;
import io.millrace.acceptance.harness.TestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;

/// Two single-node clusters with a link in each resting state, and a witness. All links were
/// created in `west`, and each mirrors the topic that has its name.
final class LinkedClusters implements AutoCloseable {
  static final String EAST = "links-east";
  static final String WEST = "links-west";
  static final String WITNESS = "links-witness";
  static final String SWITCHES = "links-switches.txt";

  /// The fields of `link status` that depend on the time or on the remote cluster.
  private static final List<String> VOLATILE =
      List.of(
          "lag",
          "rpo_ms",
          "source_end_offset",
          "atomicity",
          "waiting_for",
          "problems",
          "skipped",
          "writable",
          "drained",
          "verified",
          "error");

  final TestCluster east = cluster();
  final TestCluster west = cluster();
  final TestCluster witness = cluster();

  LinkedClusters() {
    connect(east, west);
    connect(west, east);
  }

  private static TestCluster cluster() {
    return Stored.oneNode()
        .with("link.sync.interval.ms", "200")
        .with("authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer")
        .with("super.users", "User:ANONYMOUS");
  }

  private void connect(TestCluster local, TestCluster peer) {
    local.with("link.remote.peer.bootstrap.servers", peer.node(1).bootstrap());
    local.with("link.remote.witness.bootstrap.servers", witness.node(1).bootstrap());
  }

  /// Records new clusters. They are killed after a failover that `east` has not learned of.
  void record(Release release) throws IOException {
    List.of(east, west, witness)
        .forEach(cluster ->
            Stored.startNew(cluster.with("log.flush.start.offset.checkpoint.interval.ms", "1000")));
    var writing = new Writing(east.clients(), 1);
    for (String topic :
        List.of(
            "mirroring",
            "leased",
            "prefixed",
            "paused",
            "reversed",
            "promoted",
            "deleted",
            "healed",
            "unhealed",
            "gapped")) {
      writing.topic(topic, 1);
      writing.records(topic, 1, 0, 3);
    }
    writing.endedTransactions("mirroring");
    east.succeed("group reset-offsets billing --topic mirroring --to-offset 2");
    east.succeed("acl allow alice read topic mirroring");
    east.succeed("quota set user alice producer_byte_rate=1234567");

    link("mirroring", " --acls --quotas --exclude-groups local-* --exclude-settings segment.ms");
    link("leased", " --witness witness");
    west.succeed("link create prefixed --remote peer --topics prefixed --prefix east. --execute");
    List.of("paused", "reversed", "promoted", "deleted", "healed", "unhealed")
        .forEach(name -> link(name, ""));
    west.awaitSuccess("group list", "billing");
    west.awaitSuccess("acl list", "alice");
    west.awaitSuccess("quota list", "alice");

    link("gapped", "");
    west.succeed("link pause gapped --execute");
    writing.records("gapped", 1, 3, 8);
    east.succeed("topic trim gapped --to-offset 5 --execute");
    west.succeed("link resume gapped --execute");
    west.awaitSuccess("link status gapped", "gap:");
    Await.untilTrue("the rest is mirrored", () -> Stored.read(west, "gapped").size() == 3);
    Stored.awaitStoredStart(west, "gapped 0 5");

    west.succeed("link reverse reversed --execute");
    west.succeed("link promote promoted --execute");
    west.succeed("link delete deleted --execute");
    for (String name : List.of("paused", "healed", "unhealed")) {
      west.succeed("link pause " + name + " --execute");
      writing.records(name, 1, 3, 5);
    }
    west.succeed("link failover healed --execute");
    for (String name : List.of("reversed", "healed")) {
      Stored.append(west, name);
      awaitEqual(name);
    }
    west.awaitSuccess("link report healed", "healed.diverged");

    Files.write(release.file(SWITCHES), switches());
    save(release, EAST, east);
    west.succeed("link failover unhealed --execute");
    Stored.append(west, "unhealed");
    save(release, WEST, west);
    save(release, WITNESS, witness);
  }

  private void link(String name, String options) {
    west.succeed("link create " + name + " --remote peer --execute --topics " + name + options);
    awaitEqual(name);
  }

  private static void save(Release release, String name, TestCluster cluster) throws IOException {
    Files.write(release.file(name + ".txt"), status(cluster));
    Stored.save(cluster, release, name, () -> cluster.node(1).kill());
  }

  /// The stored part of each link's status, with the ledger's history and gaps, as lines
  /// `LINK/PATH=VALUE`.
  static List<String> status(TestCluster cluster) throws IOException {
    List<String> lines = new ArrayList<>();
    for (String json : cluster.succeed("link status --json").lines().toList()) {
      JsonNode link = new ObjectMapper().readTree(json);
      Leaves.of(link.at("/link/name").asText(), link)
          .filter(line -> VOLATILE.stream().noneMatch(field -> line.contains("/" + field)))
          .forEach(lines::add);
    }
    return lines;
  }

  /// The ledger's offsets of a planned switch and of a failover, as lines `LINK/PATH=VALUE`.
  List<String> switches() throws IOException {
    List<String> lines = new ArrayList<>();
    for (String link : List.of("reversed", "healed")) {
      JsonNode report = new ObjectMapper().readTree(west.succeed("link report --json", link));
      Leaves.of(link, report.path("switches")).forEach(lines::add);
    }
    return lines;
  }

  /// Waits until both clusters have the same records, with the same offsets and epochs.
  void awaitEqual(String topic) {
    Await.untilAsserted(
        topic + " is mirrored",
        () ->
            assertThat(Stored.read(west, topic))
                .isNotEmpty()
                .hasToString(Stored.read(east, topic).toString()));
  }

  @Override
  public void close() {
    List.of(east, west, witness).forEach(TestCluster::close);
  }
}

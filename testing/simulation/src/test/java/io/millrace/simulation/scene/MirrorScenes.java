package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static io.millrace.simulation.scene.LinkPair.SPEC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.health.LinkHealth;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkStatus;
import io.millrace.simulation.cluster.SimulatedNode;
import io.millrace.simulation.link.LinkedClusters;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// What a link copies, and what it refuses.
public final class MirrorScenes {

  private MirrorScenes() {}

  public static void aMirrorHasTheSameBatchesAfterElectionsOnBothSides() {
    var pair = new LinkPair(3).mirroring(Map.of());
    assertThat(pair.west.produce(ORDERS, "refused")).isEqualTo(Errors.POLICY_VIOLATION);
    assertThat(pair.west.fetch(ORDERS, 5, IsolationLevel.READ_UNCOMMITTED).data().errorCode())
        .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());

    for (Site site : pair.clusters.sites()) {
      site.leader(ORDERS).kill();
      pair.write(pair.east, site.name);
      pair.awaitEqual(ORDERS);
    }

    assertThat(pair.west.values(ORDERS)).containsExactly("a", "east", "west");
    assertThat(pair.west.topicId("orders")).isEqualTo(pair.east.topicId("orders"));
    pair.await(() -> pair.status(pair.west).problems().isEmpty());
  }

  public static void topicsPartitionsSettingsAndOffsetsFollow() {
    var pair = new LinkPair(1).mirroring(Map.of("min.insync.replicas", "1"));
    var east = new SiteAdmin(pair.clusters, pair.east);
    var west = new SiteAdmin(pair.clusters, pair.west);
    var added = new TopicPartition("orders", 1);

    pair.east.createTopic("payments", 1, Map.of());
    east.addPartitions("orders", 2);
    pair.east.produce(added, "b");
    east.set("orders", "retention.ms", "123456");
    east.commit("ahead", ORDERS, 7);
    east.commit("local", ORDERS, 1);
    pair.runSeconds(7);

    assertThat(pair.west.values(added)).containsExactly("b");
    assertThat(pair.west.topicId("payments")).isEqualTo(pair.east.topicId("payments"));
    assertThat(west.settings("orders")).isEqualTo(Map.of("retention.ms", "123456"));
    assertThat(west.committed("ahead")).isEqualTo(1);

    west.commit("local", ORDERS, 0);
    pair.write(pair.east, "c");
    east.commit("local", ORDERS, 2);
    pair.runSeconds(3);
    assertThat(west.committed("ahead")).isEqualTo(2);
    assertThat(west.committed("local")).isZero();
    assertThat(pair.status(pair.west).skipped()).singleElement().asString().contains("Group local");
  }

  public static void theRpoIsOneRoundTripUnderLoadAndGrowsDuringAPause() {
    var pair = new LinkPair(1).mirroring(Map.of());
    for (int i = 0; i < 100; i++) {
      pair.write(pair.east, "b");
    }
    assertThat(pair.status(pair.west).rpoMs()).isBetween(30L, 40L);

    pair.west.apply(LinkOperations.PAUSE, LINK);
    pair.write(pair.east, "c");
    pair.runSeconds(3);
    assertThat(pair.west.values(ORDERS)).doesNotContain("c");
    assertThat(pair.status(pair.west).rpoMs()).isGreaterThan(3_000);

    pair.west.apply(LinkOperations.DELETE, LINK);
    assertThat(pair.west.produce(ORDERS, "refused")).isEqualTo(Errors.POLICY_VIOLATION);
    pair.west.apply(LinkOperations.CREATE, LinkSpec.of("other", "east", List.of("orders")));
    pair.awaitEqual(ORDERS);
  }

  public static void onlyTheSourceMovesTheLogStart() {
    var pair = new LinkPair(3).mirroring(Map.of());
    var east = new SiteAdmin(pair.clusters, pair.east);
    assertThat(new SiteAdmin(pair.clusters, pair.west).deleteRecords(ORDERS, 1))
        .isEqualTo(Errors.POLICY_VIOLATION);
    east.deleteRecords(ORDERS, 1);
    pair.await(() -> pair.west.leaderReplica(ORDERS).logStartOffset() == 1);

    pair.west.apply(LinkOperations.PAUSE, LINK);
    pair.runSeconds(1);
    pair.east.produce(ORDERS, "b", "c", "d");
    east.deleteRecords(ORDERS, 3);
    pair.west.apply(LinkOperations.RESUME, LINK);

    pair.awaitEqual(ORDERS);
    assertThat(pair.west.leaderReplica(ORDERS).logStartOffset()).isEqualTo(3);
  }

  public static void aRecreatedSourceTopicStopsItsMirrorAndDestroysNothing() {
    var pair = new LinkPair(1).mirroring(Map.of());
    new SiteAdmin(pair.clusters, pair.east).deleteTopic("orders");
    pair.east.createTopic("orders", 1, Map.of());
    pair.east.produce(ORDERS, "x", "y");
    pair.runSeconds(3);

    assertThat(pair.west.values(ORDERS)).containsExactly("a");
    assertThat(pair.status(pair.west).topics().getFirst().failure()).contains("re-created");
    assertThatThrownBy(() -> pair.west.apply(LinkOperations.PROMOTE, LINK))
        .hasMessageContaining("no longer has");

    new SiteAdmin(pair.clusters, pair.west).deleteTopic("orders");
    pair.awaitEqual(ORDERS);
  }

  public static void deletedAndTemporaryTopicsAffectNoOthers() {
    var pair = new LinkPair(1).mirroring(Map.of());
    List.of("payments", "millrace-load-1")
        .forEach(name -> pair.east.createTopic(name, 1, Map.of()));
    new SiteAdmin(pair.clusters, pair.east).deleteTopic("orders");
    pair.runSeconds(10);

    LinkStatus status = pair.status(pair.west);
    assertThat(status.topics()).map(it -> it.topic()).containsExactly("orders", "payments");
    assertThat(LinkHealth.problems(status)).isEmpty();
    assertThat(status.atomicity()).isEqualTo(LinkStatus.WHOLE_TRANSACTIONS);
    pair.reverseTo(pair.west);
    assertThat(pair.west.values(ORDERS)).containsExactly("a");
  }

  public static void linksWithPrefixesFormNoLoop() {
    var clusters = new LinkedClusters(2, 1, Map.of(), "east", "west", "north").start();
    for (Site site : clusters.sites()) {
      site.createTopic("orders", 1, Map.of());
      site.produce(ORDERS, site.name);
    }
    for (Site site : clusters.sites()) {
      clusters.sites().stream()
          .filter(other -> other != site)
          .forEach(other ->
              site.apply(
                  LinkOperations.CREATE,
                  RequestParser.parse(
                      LinkSpec.class, "name=%1$s&remote=%1$s&prefix=%1$s.".formatted(other.name))));
    }
    clusters.world.runFor(4 * LinkedClusters.SECOND);

    Site north = clusters.site("north");
    assertThat(north.cluster.image().topics().topicsByName().keySet())
        .filteredOn(name -> !name.startsWith("__"))
        .containsExactlyInAnyOrder("orders", "east.orders", "west.orders");
    assertThat(north.values(new TopicPartition("west.orders", 0))).containsExactly("west");
  }

  public static void operatorMistakesAreRefusedWithTheirReason() {
    var pair = new LinkPair(1).mirroring(Map.of());

    refused(pair.west, "x", "west", "*", "this cluster itself");
    refused(pair.west, "x", "south", "*", "has no remote 'south'");
    refused(pair.west, "x", "east", "ordres", "does not have it");
    refused(pair.west, "x", "east", ".*", "not a regular expression");
    refused(pair.west, "x", "east", "orders", "already has it");
    refused(pair.west, "dr", "east", "orders", "another definition");
    refused(pair.east, "x", "west", "orders", "loop");
    refused(pair.east, "dr", "west", "*", "its own link");
    assertThatThrownBy(() -> pair.east.apply(LinkOperations.FAILOVER, LINK))
        .hasMessageContaining("no link");
    assertThat(new SiteAdmin(pair.clusters, pair.west).set("/link/topics", "/link/orders", ""))
        .isNotEqualTo(Errors.NONE);
    assertThat(pair.west.read(LinkOperations.CREATE, SPEC).steps()).isEmpty();

    SimulatedNode node = pair.west.leader(ORDERS);
    node.kill();
    node.configure(Map.of("link.remote.east.bootstrap.servers", "west1:9092"));
    pair.clusters.start();
    pair.await(() ->
        pair.status(pair.west).problems().toString().contains("but the link belongs to cluster"));
    assertThat(pair.west.values(ORDERS)).containsExactly("a");
  }

  public static void aBrokerWithoutLinksCannotJoinAClusterWithMirrors() {
    var pair = new LinkPair(1).mirroring(Map.of());

    assertThat(new SiteAdmin(pair.clusters, pair.east).registerKafkaBroker())
        .isEqualTo(Errors.NONE);
    assertThat(new SiteAdmin(pair.clusters, pair.west).registerKafkaBroker())
        .isEqualTo(Errors.UNSUPPORTED_VERSION);
    pair.runSeconds(1);
    refused(pair.east, "x", "west", "*", "nodes [9] run Apache Kafka");
    assertThatThrownBy(() -> pair.west.apply(LinkOperations.REVERSE, LINK))
        .hasMessageContaining("nodes [9]");
  }

  private static void refused(Site site, String name, String remote, String topic, String reason) {
    assertThatThrownBy(
            () -> site.apply(LinkOperations.CREATE, LinkSpec.of(name, remote, List.of(topic))))
        .hasMessageContaining(reason);
  }
}

package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.api.RequestParser;
import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/// Topics, partitions and groups that differ between the clusters at a switch.
public final class IncompleteMirrorScenes {
  private static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);

  private IncompleteMirrorScenes() {}

  public static void aTopicThatWasCreatedDuringTheOutageIsReported() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.clusters.isolate(pair.east);
    pair.east.createTopic("payments", 1, Map.of());
    pair.east.produce(PAYMENTS, "p");
    pair.failOver();
    pair.clusters.heal();
    pair.runSeconds(20);

    assertThat(pair.west.read(LinkOperations.REPORT, LINK).pending())
        .singleElement()
        .asString()
        .contains("missing at the new primary");
    assertThat(pair.east.read(LinkOperations.REPORT, LINK).pending())
        .singleElement()
        .asString()
        .contains("payments");

    pair.west.apply(LinkOperations.CREATE, LinkSpec.of("rest", "east", List.of("payments")));
    pair.west.apply(LinkOperations.REVERSE, new LinkName("rest"));
    pair.heal();
    pair.awaitEqual(PAYMENTS);
  }

  public static void aTopicThatTheNewPrimaryHasDeletedIsReported() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.clusters.isolate(pair.east);
    pair.write(pair.east, "tail");
    pair.failOver();
    new SiteAdmin(pair.clusters, pair.west).deleteTopic("orders");

    pair.clusters.heal();
    pair.await(pair.east, LinkState.MIRRORING);
    pair.await(pair.west, LinkState.PRIMARY);

    assertThat(pair.west.read(LinkOperations.REPORT, LINK).complete()).isFalse();
    assertThat(pair.east.values(ORDERS)).containsExactly("a", "tail");
  }

  public static void newTopicsAndPartitionsOfAnUnfencedSourceAreReported() {
    var pair = new LinkPair(1);
    pair.east.createTopic("orders", 1, Map.of());
    pair.west.apply(
        LinkOperations.CREATE,
        RequestParser.parse(LinkSpec.class, "name=dr&remote=east&prefix=east."));
    pair.runSeconds(2);
    pair.west.apply(LinkOperations.FAILOVER, LINK);
    pair.await(pair.west, LinkState.STOPPED);
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).complete()).isTrue();

    pair.east.createTopic("payments", 1, Map.of());
    new SiteAdmin(pair.clusters, pair.east).addPartitions("orders", 2);
    pair.east.produce(new TopicPartition("orders", 1), "b");

    assertThat(pair.west.read(LinkOperations.REPORT, LINK).pending())
        .hasSize(2)
        .asString()
        .contains("payments", "east.orders-1");
  }

  public static void localChangesThatPreventACopyAreShownBeforeASwitch() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var west = new SiteAdmin(pair.clusters, pair.west);
    pair.west.createTopic("payments", 1, Map.of());
    pair.east.createTopic("payments", 1, Map.of());
    west.addMirrorPartitions("orders", 2);
    west.commit("billing", ORDERS, 0);
    west.joinAndLeave("billing");
    new SiteAdmin(pair.clusters, pair.east).commit("billing", ORDERS, 1);
    pair.runSeconds(5);

    assertThat(pair.status(pair.west).problems())
        .asString()
        .contains("1 skipped topic", "fewer partitions");
    assertThat(pair.west.read(LinkOperations.REVERSE, LINK).warnings())
        .asString()
        .contains("Topic payments", "Group billing");
  }

  public static void aFailbackCopiesOffsetsOfTopicsThatTheFormerPrimaryNeverHad() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var east = new SiteAdmin(pair.clusters, pair.east);
    var west = new SiteAdmin(pair.clusters, pair.west);
    east.commit("billing", ORDERS, 0);
    east.joinAndLeave("billing");
    pair.reverseTo(pair.west);
    pair.west.createTopic("payments", 1, Map.of());
    pair.west.produce(PAYMENTS, "p");
    west.commit("billing", PAYMENTS, 1);
    pair.runSeconds(3);
    west.commit("billing", ORDERS, 1);

    pair.reverseTo(pair.east);

    assertThat(pair.status(pair.east).skipped()).isEmpty();
    assertThat(east.committed("billing")).isEqualTo(1);
  }

  public static void aTailIsNotSavedInASideTopicWithRetention() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.east.createTopic(
        "orders.diverged",
        1,
        Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "1"));
    pair.clusters.isolate(pair.east);
    pair.write(pair.east, "tail");
    pair.failOver();
    pair.clusters.heal();

    pair.await(pair.east, LinkState.MIRRORING);
    pair.await(() -> pair.status(pair.east).problems().toString().contains("retention.bytes=-1"));
    assertThat(pair.east.values(ORDERS)).containsExactly("a", "tail");
  }
}

package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static io.millrace.simulation.scene.LinkPair.SPEC;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// The topics of a link after its deletion.
public final class DeletedLinkScenes {
  private static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);

  private DeletedLinkScenes() {}

  public static void aNewLinkOfTheSameNameLeavesPromotedTopicsAlone() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.west.apply(LinkOperations.PROMOTE, LINK);
    pair.await(pair.west, LinkState.STOPPED);
    pair.write(pair.west, "b");
    assertThat(pair.east.read(LinkOperations.FAILOVER, LINK).warnings())
        .anyMatch(it -> it.contains("former primary"));
    pair.clusters.sites().forEach(site -> site.apply(LinkOperations.DELETE, LINK));
    assertThatThrownBy(() -> pair.west.apply(LinkOperations.CREATE, SPEC))
        .hasMessageContaining("loop");
    pair.east.createTopic("payments", 1, Map.of());

    mirrorOnlyPayments(pair);
    pair.reverseTo(pair.west);
    pair.reverseTo(pair.east);

    pair.write(pair.west, "c");
    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b", "c");
    assertThat(pair.east.produce(ORDERS, "refused")).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
  }

  public static void aNarrowerFilterRemovesTopicsFromTheLinkInBothClusters() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.east.createTopic("payments", 1, Map.of());
    pair.reverseTo(pair.west);
    pair.reverseTo(pair.east);
    pair.west.apply(LinkOperations.DELETE, LINK);

    mirrorOnlyPayments(pair);
    pair.write(pair.east, "b");
    pair.reverseTo(pair.west);

    pair.write(pair.east, "c");
    assertThat(pair.east.values(ORDERS)).containsExactly("a", "b", "c");
    assertThat(pair.west.values(ORDERS)).containsExactly("a");
    pair.west.apply(LinkOperations.DELETE, LINK);
    assertThat(pair.west.read(LinkOperations.FAILOVER, LINK).topics()).containsExactly("orders");
  }

  public static void aDeletedTopicIsCopiedBackOnlyWhileItsMirrorHasNoLink() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var back = LinkSpec.of("back", "west", List.of());
    new SiteAdmin(pair.clusters, pair.east).deleteTopic("orders");
    assertThatThrownBy(() -> pair.east.apply(LinkOperations.CREATE, back))
        .hasMessageContaining("loop");

    pair.west.apply(LinkOperations.DELETE, LINK);
    pair.east.apply(LinkOperations.CREATE, back);

    pair.awaitEqual(ORDERS);
    assertThat(pair.east.values(ORDERS)).containsExactly("a");
    assertThatThrownBy(() -> pair.west.apply(LinkOperations.CREATE, SPEC))
        .hasMessageContaining("loop");
  }

  public static void aRunningLinkSkipsTheMirrorOfATopicThatItsClusterDeletes() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.west.createTopic("payments", 1, Map.of());
    pair.east.apply(LinkOperations.CREATE, LinkSpec.of("back", "west", List.of()));

    new SiteAdmin(pair.clusters, pair.east).deleteTopic("orders");
    pair.runSeconds(3);

    assertThat(pair.status(pair.east).skipped())
        .anyMatch(it -> it.contains("orders") && it.contains("mirrors it from this cluster"));
  }

  public static void theMirrorsOfADeletedLinkFailOverWithoutTheirSource() {
    var pair = new LinkPair(1).mirroring(Map.of());
    new SiteAdmin(pair.clusters, pair.east).beginTransaction("open", ORDERS, "never");
    pair.awaitEqual(ORDERS);
    pair.west.apply(LinkOperations.DELETE, LINK);
    pair.clusters.isolate(pair.east);

    pair.west.apply(LinkOperations.FAILOVER, LINK);

    pair.await(pair.west, LinkState.STOPPED);
    pair.write(pair.west, "b");
    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b");
    assertThat(pair.west.read(LinkOperations.REPORT, LINK).complete()).isFalse();
  }

  private static void mirrorOnlyPayments(LinkPair pair) {
    pair.west.apply(LinkOperations.CREATE, LinkSpec.of(LINK.name(), "east", List.of("payments")));
    pair.awaitEqual(PAYMENTS);
  }
}

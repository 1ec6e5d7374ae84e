package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.plan.Risk;
import io.millrace.admin.trash.TrashOperations;
import io.millrace.simulation.link.LinkedClusters;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// A link switches after a mistake at its primary.
public final class LinkedUndoScenes {
  private LinkedUndoScenes() {}

  public static void theWayBackNeedsConsentToRepeatATrim() {
    LinkPair pair = failOverAfterTrim(Map.of());
    pair.runSeconds(70);

    assertThat(pair.east.read(LinkOperations.FAILOVER, LINK).review().risks())
        .anyMatch(it -> it.detail().contains("orders-0 before offset 1") && !it.consentRequired());
    LinkPair.applyWithConsent(pair.east, LinkOperations.REVERSE, LINK, "loses-records");
    pair.await(pair.east, LinkState.PRIMARY);
  }

  public static void aReplacedMirrorKeepsTheRecordsThatAFailoverHasKept() {
    LinkPair pair = failOverAfterTrim(Map.of());

    replaceMirror(pair);
    pair.reverseTo(pair.east);

    assertThat(pair.east.values(ORDERS)).containsExactly("a", "b");
  }

  public static void aReplacedMirrorDoesNotTakeItsOwnTailForALossAtTheSource() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.clusters.isolate(pair.east);
    pair.write(pair.east, "diverged");
    pair.failOver();
    pair.heal();
    pair.await(pair.west, LinkState.PRIMARY);

    replaceMirror(pair);
    pair.awaitEqual(ORDERS);

    assertThat(pair.status(pair.east).problems()).isEmpty();
    assertThat(pair.east.read(LinkOperations.REPORT, LINK).records()).isOne();
  }

  /// The new primary deletes them only at its next check.
  public static void expiredRecordsDoNotDelayTheWayBack() {
    LinkPair pair = failOverAfterTrim(Map.of("retention.ms", "30000"));
    assertThat(pair.east.read(LinkOperations.REVERSE, LINK).review().risks()).hasSize(1);
    pair.runSeconds(31);
    assertThat(pair.east.read(LinkOperations.REVERSE, LINK).review().risks()).isEmpty();

    pair.write(pair.west, "c");

    assertThat(pair.east.read(LinkOperations.REVERSE, LINK).review().risks()).isEmpty();
    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b", "c");
  }

  public static void aSizeLimitNeedsNoConsent() {
    LinkPair pair = failOverAfterTrim(Map.of("retention.bytes", "1000000"));

    assertThat(pair.east.read(LinkOperations.REVERSE, LINK).review().risks())
        .extracting(Risk::kind, Risk::consentRequired)
        .containsExactly(tuple(Risk.Kind.LOSES_RECORDS, false));
  }

  public static void theWayBackNeedsConsentAfterAnUndoneCompaction() {
    LinkPair pair = failOverAfterCompaction();

    assertThat(pair.east.read(LinkOperations.FAILOVER, LINK).review().risks())
        .anyMatch(it -> it.detail().contains("compacted orders") && !it.consentRequired());
    LinkPair.applyWithConsent(pair.east, LinkOperations.REVERSE, LINK, "loses-records");
    pair.await(pair.east, LinkState.PRIMARY);

    pair.reverseTo(pair.west);
    pair.runSeconds(10);
    assertThat(pair.east.read(LinkOperations.REVERSE, LINK).review().risks()).isEmpty();
  }

  public static void theWayBackWarnsOfACompactionThatWasTurnedOffBeforeTheHealing() {
    var pair = new LinkPair(1).mirroring(Map.of("segment.ms", "1000"));
    for (String value : List.of("b", "c", "d")) {
      pair.runSeconds(2);
      pair.write(
          pair.east, ORDERS, MemoryRecords.withRecords(Compression.NONE, pair.record("a", value)));
    }
    pair.awaitEqual(ORDERS);
    pair.clusters.isolate(pair.east);
    var east = new SiteAdmin(pair.clusters, pair.east);
    east.set("orders", "cleanup.policy", "compact").maybeThrow();
    pair.await(() -> !pair.east.values(ORDERS).contains("a"));
    east.set("orders", "cleanup.policy", "delete").maybeThrow();
    pair.failOver();
    pair.heal();
    pair.await(pair.west, LinkState.PRIMARY);

    assertThat(pair.east.read(LinkOperations.REVERSE, LINK).review().risks())
        .singleElement()
        .matches(it -> it.detail().contains("compacted orders") && !it.consentRequired());

    replaceMirror(pair);
    assertThat(pair.east.read(LinkOperations.REVERSE, LINK).review().risks()).isEmpty();
    pair.reverseTo(pair.east);
    assertThat(pair.east.values(ORDERS)).containsExactly("a", "b", "c", "d");
  }

  public static void aReplacedMirrorNeedsNoConsentAfterAnUndoneCompaction() {
    LinkPair pair = failOverAfterCompaction();
    pair.east.apply(LinkOperations.DELETE, LINK);
    pair.east.apply(LinkOperations.CREATE, LinkSpec.of(LINK.name(), "west", List.of()));
    pair.runSeconds(10);
    assertThat(pair.east.read(LinkOperations.REVERSE, LINK).review().risks()).hasSize(1);

    replaceMirror(pair);

    pair.reverseTo(pair.east);
  }

  public static void aPolicyThatChangesAtTheSourceNeedsNoConsent() {
    for (String first : List.of("compact", "delete")) {
      var pair = new LinkPair(1).mirroring(Map.of("cleanup.policy", first));
      pair.reverseTo(pair.west);
      for (String policy : List.of("compact", "delete")) {
        pair.runSeconds(10);
        new SiteAdmin(pair.clusters, pair.west)
            .set("orders", "cleanup.policy", policy)
            .maybeThrow();
      }
      pair.runSeconds(10);

      assertThat(new SiteAdmin(pair.clusters, pair.east).settings("orders"))
          .doesNotContainEntry("cleanup.policy", "compact");
      assertThat(pair.east.read(LinkOperations.REVERSE, LINK).review().risks()).isEmpty();
    }
  }

  public static void aTopicThatTheFormerPrimaryHasDeletedIsMirroredThere() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.reverseTo(pair.west);
    pair.runSeconds(5);
    new SiteAdmin(pair.clusters, pair.west).deleteTopic("orders");
    pair.runSeconds(5);

    pair.reverseTo(pair.east);
    pair.write(pair.east, "b");
    pair.runSeconds(5);

    assertThat(pair.west.values(ORDERS)).containsExactly("a", "b");
  }

  public static void anUndoOfOffsetsAtTheFormerPrimaryNeedsConsent() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var east = new SiteAdmin(pair.clusters, pair.east);
    east.commit("billing", ORDERS, 1);
    east.deleteGroup("billing");
    pair.reverseTo(pair.west);

    var restore = new TrashOperations.Restore("billing", null, null, List.of(), List.of());

    assertThatThrownBy(() -> pair.east.apply(TrashOperations.RESTORE, restore))
        .hasMessageContainingAll("reset it there", "--accept skips-records");
  }

  private static void replaceMirror(LinkPair pair) {
    new SiteAdmin(pair.clusters, pair.east).deleteTopic("orders");
    pair.east.apply(LinkOperations.DELETE, LINK);
    pair.runSeconds(5);
    pair.east.apply(LinkOperations.CREATE, LinkSpec.of(LINK.name(), "west", List.of()));
    pair.runSeconds(5);
  }

  private static LinkPair failOverAfterCompaction() {
    var pair = new LinkPair(1).mirroring(Map.of());
    pair.clusters.isolate(pair.east);
    new SiteAdmin(pair.clusters, pair.east).set("orders", "cleanup.policy", "compact").maybeThrow();
    pair.failOver();
    pair.heal();
    pair.await(pair.west, LinkState.PRIMARY);
    pair.runSeconds(10);
    return pair;
  }

  /// Only `east` lacks the first of two records.
  private static LinkPair failOverAfterTrim(Map<String, String> settings) {
    var rareChecks = Map.of("log.retention.check.interval.ms", "300000");
    var pair =
        new LinkPair(new LinkedClusters(2, 1, rareChecks, "east", "west")).mirroring(settings);
    pair.write(pair.east, "b");
    pair.awaitEqual(ORDERS);
    pair.clusters.isolate(pair.east);
    new SiteAdmin(pair.clusters, pair.east).deleteRecords(ORDERS, 1).maybeThrow();
    pair.failOver();
    pair.heal();
    pair.await(pair.west, LinkState.PRIMARY);
    return pair;
  }
}

package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.change.Change;
import io.millrace.admin.change.Change.Configure;
import io.millrace.admin.change.Change.DeleteTopic;
import io.millrace.admin.change.Change.ResetOffsets;
import io.millrace.admin.change.Change.Trim;
import io.millrace.admin.change.ChangePlan;
import io.millrace.admin.change.ChangeRequest;
import io.millrace.admin.change.Resources;
import io.millrace.admin.plan.Review;
import io.millrace.metadata.config.AddedTopicSettings;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;

/// Reviews in linked clusters.
public final class ReviewScenes {
  private ReviewScenes() {}

  public static void plansNameMirrorsAndSideTopics() {
    var pair = new LinkPair(1).mirroring(Map.of());
    var trim = new Trim("orders", Map.of(0, -1L));
    assertThat(review(pair.west, trim).refusals())
        .singleElement()
        .asString()
        .contains("mirror of link dr");
    assertThat(review(pair.west, new ResetOffsets("idle", Map.of(ORDERS, 1L))).toString())
        .contains("reset it there");
    pair.east.createTopic("__unselected", 1, Map.of());
    pair.runSeconds(3);
    assertThat(review(pair.east, trim).toString()).contains("loses the same records");
    assertThat(review(pair.east, new DeleteTopic("__unselected")).toString())
        .doesNotContain("link dr");

    pair.clusters.isolate(pair.east);
    pair.write(pair.east, "x");
    pair.failOver();
    String sideTopic = pair.heal().tails().getFirst().sideTopic();

    assertThat(review(pair.east, new DeleteTopic(sideTopic)).toString())
        .contains("only copy of 1 record");
    assertThat(review(pair.west, trim).toString()).contains("loses the same records");
  }

  public static void aProtectedMirrorFollowsAnAcceptedChange() {
    var pair = new LinkPair(3).mirroring(Map.of(AddedTopicSettings.CONSENT_REQUIRED, "true"));
    var west = new SiteAdmin(pair.clusters, pair.west);
    assertThat(west.settings("orders")).containsKey(AddedTopicSettings.CONSENT_REQUIRED);
    assertThat(new SiteAdmin(pair.clusters, pair.east).set("orders", "retention.ms", "900000"))
        .isEqualTo(Errors.POLICY_VIOLATION);

    for (Change change :
        List.of(
            new Configure(Resources.topic("orders"), Map.of("retention.ms", "900000"), List.of()),
            new Trim("orders", Map.of(0, -1L)))) {
      pair.east.apply(
          ChangePlan.OPERATION, ChangeRequest.of(change).accepting(List.of("loses-records")));
    }

    pair.await(() ->
        "900000".equals(west.settings("orders").get("retention.ms"))
            && pair.west.leaderReplica(ORDERS).status().logStartOffset() == 1);
  }

  private static Review review(Site site, Change change) {
    return site.read(ChangePlan.OPERATION, ChangeRequest.of(change)).review();
  }
}

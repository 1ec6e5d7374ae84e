package io.millrace.simulation.scene;

import static io.millrace.simulation.scene.LinkPair.LINK;
import static io.millrace.simulation.scene.LinkPair.ORDERS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.link.LinkOperations;
import io.millrace.admin.link.LinkOperations.LinkName;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.plan.Risk;
import io.millrace.metadata.config.DeadLetterSettings;
import io.millrace.metadata.link.LinkUpdate;
import io.millrace.simulation.link.Site;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/// Groups that are used in both clusters of a link.
public final class GroupOwnerScenes {
  private final LinkPair pair = SwitchScenes.withShareGroups();
  private final SiteAdmin east = new SiteAdmin(pair.clusters, pair.east);
  private final SiteAdmin west = new SiteAdmin(pair.clusters, pair.west);

  /// Both clusters have five records, and the group `billing` at offset 1.
  private GroupOwnerScenes() {
    pair.east.produce(ORDERS, "b", "c", "d", "e");
    east.commit("billing", ORDERS, 1);
    east.joinAndLeave("billing");
    pair.await(() -> west.committed("billing") == 1);
  }

  public static void regionalGroupsKeepTheirOffsetsThroughSwitchesAndRestarts() {
    var it = new GroupOwnerScenes();
    it.east.setShareStart("jobs", ORDERS, 1);
    it.east.joinAndLeaveShareGroup("jobs", "orders");
    it.pair.await(() -> it.west.shareStart("jobs") == 1);
    it.west.joinAndLeaveShareGroup("jobs", "orders");
    it.west.setShareStart("jobs", ORDERS, 4);
    it.west.joinAndLeave("billing");
    it.west.commit("billing", ORDERS, 4);

    for (Site primary : List.of(it.pair.west, it.pair.east)) {
      it.pair.reverseTo(primary);
      it.pair.restartLeader(it.pair.east);
      it.pair.restartLeader(it.pair.west);
      it.pair.runSeconds(5);
      assertThat(List.of(it.east.committed("billing"), it.east.shareStart("jobs")))
          .containsOnly(1L);
      assertThat(List.of(it.west.committed("billing"), it.west.shareStart("jobs")))
          .containsOnly(4L);
    }
  }

  public static void aCommitAtAPausedFormerPrimaryIsNotOverwrittenAfterARestart() {
    var it = new GroupOwnerScenes();
    it.east.commit("copied", ORDERS, 1);
    it.pair.reverseTo(it.pair.west);
    it.pair.runSeconds(3);
    it.pair.east.apply(LinkOperations.PAUSE, LINK);
    it.east.commit("billing", ORDERS, 2);
    List.of("billing", "copied").forEach(group -> it.west.commit(group, ORDERS, 5));
    it.pair.restartLeader(it.pair.east);

    it.pair.east.apply(LinkOperations.RESUME, LINK);

    it.pair.await(() -> it.east.committed("copied") == 5);
    assertThat(it.east.committed("billing")).isEqualTo(2);
    for (String group : List.of("billing", "copied")) {
      it.east.deleteGroup(group);
      it.pair.await(() -> it.east.committed(group) == 5);
    }
  }

  public static void aResetAtTheMirrorSkipsNothingWithoutConsent() {
    var it = new GroupOwnerScenes();
    it.west.commit("billing", ORDERS, 5);
    for (var change :
        List.of(LinkOperations.REVERSE, LinkOperations.PROMOTE, LinkOperations.FAILOVER)) {
      assertThat(it.pair.west.read(change, LINK).review().risks())
          .filteredOn(Risk::consentRequired)
          .flatMap(Risk::ranges)
          .containsExactly(new Risk.Range(ORDERS, 1, 5));
      assertThatThrownBy(() -> it.pair.west.apply(change, LINK))
          .hasMessageContaining("skips-records");
    }

    it.pair.west.apply(LinkOperations.REVERSE, new LinkName(LINK.name(), List.of("skips-records")));
    it.pair.await(it.pair.west, LinkState.PRIMARY);
    it.pair.runSeconds(3);
    assertThat(it.west.committed("billing")).isEqualTo(5);
    assertThat(it.east.committed("billing")).isEqualTo(1);
  }

  public static void plansNameAResetShareGroupAndOffsetsFromAnOutage() {
    var it = new GroupOwnerScenes();
    it.east.setShareStart("jobs", ORDERS, 1);
    it.pair.await(() -> it.west.shareStart("jobs") == 1);
    it.pair.clusters.isolate(it.pair.east);
    it.west.setShareStart("jobs", ORDERS, 4);
    assertThatThrownBy(it.pair::failOver).hasMessageContaining("skips-records");

    it.west.setShareStart("jobs", ORDERS, 1);
    it.east.commit("outage", ORDERS, 3);
    it.pair.failOver();
    it.pair.heal();
    it.pair.runSeconds(3);
    assertThat(it.pair.east.read(LinkOperations.REVERSE, LINK).review().risks())
        .map(Risk::resource)
        .containsExactly("group outage");
  }

  /// The member keeps consuming at the former primary, up to offset 2.
  private void reverseWithMember() {
    SiteMember member = SiteMember.join(pair.east, "billing", 2);
    pair.west.apply(LinkOperations.REVERSE, LINK);
    for (int second = 0; second < 6; second++) {
      member = keepMember();
    }
    pair.await(pair.east, LinkState.MIRRORING);
    assertThat(member.commit()).isEqualTo(Errors.NONE);
  }

  private SiteMember keepMember() {
    pair.runSeconds(1);
    return SiteMember.join(pair.east, "billing", 2);
  }

  public static void aGroupThatFirstRunsInBothClustersAfterASwitchSkipsNothing() {
    var it = new GroupOwnerScenes();
    it.reverseWithMember();
    it.west.commit("billing", ORDERS, 5);
    for (int second = 0; second < 4; second++) {
      it.keepMember();
    }
    assertThat(it.east.committed("billing")).isEqualTo(2);
    assertThat(it.keepMember().commit()).isEqualTo(Errors.NONE);
    it.east.joinAndLeave("billing");
    it.pair.runSeconds(15);
    it.pair.reverseTo(it.pair.east);
    assertThat(it.east.committed("billing")).isEqualTo(2);
  }

  public static void aFailoverCopiesTheOffsetsThatWaitedForFormerMembers() {
    var it = new GroupOwnerScenes();
    it.reverseWithMember();
    it.west.commit("billing", ORDERS, 5);
    it.pair.runSeconds(4);
    it.pair.clusters.isolate(it.pair.west);
    it.pair.east.apply(LinkOperations.FAILOVER, LINK);
    it.pair.await(it.pair.east, LinkState.FAILED_OVER);
    assertThat(it.east.committed("billing")).isEqualTo(5);
  }

  public static void aShareGroupWhoseMembersStayAfterASwitchBecomesLocal() {
    var it = new GroupOwnerScenes();
    it.east.setShareStart("jobs", ORDERS, 1);
    it.east.shareHeartbeats("jobs", "orders", 0);
    it.pair.west.apply(LinkOperations.REVERSE, LINK);
    for (int second = 0; second < 85; second++) {
      it.pair.runSeconds(1);
      it.east.shareHeartbeats("jobs", "orders", 0);
      if (second == 8) {
        it.west.setShareStart("jobs", ORDERS, 4);
      }
    }
    it.east.shareHeartbeats("jobs", "orders", -1);
    it.pair.runSeconds(4);
    assertThat(it.east.shareStart("jobs")).isOne();
  }

  public static void aGroupThatMovesLateStillFollowsThePrimary() {
    var it = new GroupOwnerScenes();
    it.reverseWithMember();
    it.pair.runSeconds(3);
    assertThat(it.east.committed("billing")).isEqualTo(2);
    it.east.joinAndLeave("billing");

    for (int offset : List.of(3, 5)) {
      it.west.commit("billing", ORDERS, offset);
      it.pair.await(() -> it.east.committed("billing") == offset);
    }
  }

  public static void shareGroupSettingsFollowInBothDirections() {
    var it = new GroupOwnerScenes();
    it.east.set(ConfigResource.Type.GROUP, "jobs", "share.isolation.level", "read_committed");
    it.east.set(ConfigResource.Type.GROUP, "jobs", DeadLetterSettings.TOPIC, "dlq.jobs");
    it.pair.await(() -> settings(it.pair.west).size() == 2);
    it.pair.clusters.isolate(it.pair.east);
    it.pair.failOver();
    assertThat(it.west.settings("dlq.jobs"))
        .containsEntry("errors.deadletterqueue.group.enable", "true");

    it.west.set(ConfigResource.Type.GROUP, "jobs", DeadLetterSettings.TOPIC, "");
    it.pair.heal();
    it.pair.reverseTo(it.pair.east);

    assertThat(settings(it.pair.east))
        .isEqualTo(Map.of("share.isolation.level", "read_committed", DeadLetterSettings.TOPIC, ""));
  }

  public static void theAuthorOfADeadLetterSettingFollows() {
    var it = new GroupOwnerScenes();
    String author = "SASL_SSL CLIENTS 127.0.0.1 User shop";
    it.east.set(ConfigResource.Type.GROUP, "jobs", DeadLetterSettings.TOPIC, "dlq.jobs");
    it.east.sendToController(
        LinkUpdate.of(DeadLetterSettings.authorTable(DeadLetterSettings.TOPIC).put("jobs", author))
            .toRequest());
    it.pair.await(() -> authors(it.pair.west).contains(author));
    assertThat(it.pair.west.read(LinkOperations.REVERSE, LINK).toString())
        .contains("user that set them up");
    it.pair.reverseTo(it.pair.west);
    it.pair.runSeconds(3);
    assertThat(authors(it.pair.east)).containsExactly(author);
    it.west.set(ConfigResource.Type.GROUP, "jobs", DeadLetterSettings.TOPIC, "dlq.jobs");
    it.pair.await(() -> authors(it.pair.east).isEmpty());
  }

  private static List<String> authors(Site site) {
    return DeadLetterSettings.authors(site.cluster.image(), "jobs");
  }

  private static Map<String, String> settings(Site site) {
    return site.cluster
        .image()
        .configs()
        .configMapForResource(new ConfigResource(ConfigResource.Type.GROUP, "jobs"));
  }
}

package io.millrace.linking.owner;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.link.LinkSpec;
import io.millrace.admin.link.LinkState;
import io.millrace.admin.plan.Risk;
import io.millrace.coordination.group.GroupActivity;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MeshWorkersTest {
  private static final long SETTLED_MS = MeshWorkers.MOVE_MS + 1;

  private static LinkSpec mesh(String... workers) {
    return LinkSpec.inMesh("eu", "eu", List.of("eu", "us"), List.of(workers));
  }

  /// The link `eu` as `us` sees it.
  private static MeshWorkers inUs(GroupActivity... groups) {
    return new MeshWorkers(
        mesh("billing"),
        Set.of("eu.orders", "eu.returns"),
        Set.of("us.orders", "us.audit"),
        List.of(groups));
  }

  /// A group with one member, and a copied offset.
  private static GroupActivity group(
      String id, boolean workerId, String copied, String... subscribed) {
    return new GroupActivity(
        id,
        "consumer",
        1,
        0,
        List.of(),
        List.of(),
        List.of(subscribed),
        List.of(copied),
        List.of(subscribed),
        workerId ? 1 : 0);
  }

  private static Stream<String> removed(LinkSpec before, LinkSpec after) {
    return MeshWorkers.removals(before, after).stream()
        .filter(Risk::consentRequired)
        .map(Risk::resource);
  }

  @Test
  void eachEntryThatANewListOmitsNeedsConsent() {
    assertThat(removed(mesh("billing", "mail"), mesh("mail", "shipping")))
        .containsExactly("group billing");
    assertThat(removed(mesh("bill*"), mesh("billing"))).containsExactly("group bill*");
    assertThat(removed(mesh("billing"), mesh())).containsExactly("group billing");
    assertThat(removed(mesh("*"), mesh().withMesh(List.of(), List.of(), List.of("mail"))))
        .containsExactly("group mail");
  }

  @Test
  void aLongerOrWiderListNeedsNone() {
    assertThat(removed(mesh(), mesh("billing"))).isEmpty();
    assertThat(removed(mesh("billing"), mesh("billing", "shipping"))).isEmpty();
    assertThat(removed(mesh("billing", "bill*"), mesh("b*"))).isEmpty();
  }

  @Test
  void aWorkerWithTheManualsSettingsIsNotReported() {
    var workers = inUs(group("billing", true, "eu.orders", "us.orders"));

    assertThat(workers.problems(LinkState.MIRRORING, SETTLED_MS)).isEmpty();
    assertThat(workers.beforeSwitch(List.of()))
        .extracting(Risk::kind)
        .containsOnly(Risk.Kind.UNKNOWN);
  }

  @Test
  void anUnlistedGroupWithTheClientIdOfAWorkerIsReportedAtOnceAndNamedOnce() {
    var workers = inUs(group("shipping", true, "eu.orders", "us.orders"));
    List<Risk> named = List.of(MeshWorkers.unlisted("shipping"));

    assertThat(workers.problems(LinkState.MIRRORING, 0))
        .singleElement()
        .asString()
        .contains("not listed", "shipping");
    assertThat(workers.beforeSwitch(List.of())).isEqualTo(named);
    assertThat(workers.beforeSwitch(named)).isEqualTo(named);
  }

  @Test
  void aViewIsNotNamed() {
    var workers = inUs(group("search", false, "eu.orders", "eu.orders", "us.orders"));

    assertThat(workers.beforeSwitch(List.of(MeshWorkers.unlisted("search")))).isEmpty();
  }

  @Test
  void onlyAWorkerWithTheClientIdGetsTimeToLeaveAMirror() {
    var following = inUs(group("billing", true, "eu.orders", "eu.orders"));

    assertThat(following.problems(LinkState.MIRRORING, 0)).isEmpty();
    assertThat(following.problems(LinkState.MIRRORING, SETTLED_MS)).hasSize(1);
    assertThat(
            inUs(group("billing", false, "eu.orders", "eu.orders"))
                .problems(LinkState.MIRRORING, 0))
        .singleElement()
        .asString()
        .contains("consume mirrors");
  }

  @Test
  void aPlanNamesATopicThatTheSubscriptionWouldMiss() {
    var otherTopic = group("billing", true, "eu.orders", "us.audit");
    var byName = group("billing", false, "eu.orders", "us.orders");
    for (GroupActivity group : List.of(otherTopic, byName)) {
      assertThat(inUs(group).beforeSwitch(List.of()))
          .singleElement()
          .asString()
          .contains("would not read eu.orders");
    }
  }

  @Test
  void aPatternThatOnlyTheSwitchCanTestIsNamedBeforeItAndReportedAfterIt() {
    var workers = inUs(group("billing", true, "eu.returns", "us.orders"));

    assertThat(workers.beforeSwitch(List.of()))
        .singleElement()
        .asString()
        .contains("billing reads eu.returns only if");
    assertThat(workers.problems(LinkState.PRIMARY, 0)).isEmpty();
    assertThat(workers.problems(LinkState.PRIMARY, SETTLED_MS))
        .singleElement()
        .asString()
        .contains("do not read them");
  }
}

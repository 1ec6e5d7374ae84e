package io.millrace.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordination.group.rebalance.RebalanceHistory.Event;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/// Fails if a new version of Kafka's coordinator logs its reasons differently.
class RebalanceHistoryTest {
  private final TestCluster cluster = new TestCluster().start();
  private final GroupClient client = new GroupClient(cluster);

  private List<Event> events() {
    return cluster.host().rebalances().recent().getLast().events();
  }

  @Test
  void classicMembersJoinLeaveAndExpire() {
    String first = client.joinAlone("g");
    assertThat(events().getFirst().durationMs()).isBetween(3_000L, 3_100L);
    client.leave("g", first);
    String second = client.joinAlone("g");
    cluster.advance(11_000);

    assertThat(events()).extracting(Event::member).containsExactly(first, first, second, second);
    assertThat(events().toString())
        .containsSubsequence("Adding", "LeaveGroup", "Adding", "heartbeat expiration");
    assertThat(events()).extracting(Event::durationMs).doesNotContainNull();
  }

  @Test
  void aMemberThatDelaysARebalanceIsNamed() {
    String hanging = client.joinAlone("g");
    var _ = client.join("g", client.now(client.join("g", "")).memberId());
    cluster.advance(6_000);

    assertThat(events().getLast().member()).isEqualTo(hanging);
    assertThat(events().getLast().reason()).contains("did not rejoin");
    assertThat(events().getLast().durationMs()).isNull();
  }

  @Test
  void anAssignmentThatIsTooLargeToStoreEndsNoRebalance() {
    String member = client.now(client.join("g", "")).memberId();
    var _ = client.join("g", member);
    cluster.advance(3_100);
    cluster.logOf("g").failNextAppend(Errors.MESSAGE_TOO_LARGE);
    client.sync("g", member, 1, Map.of(member, new byte[1]));

    assertThat(events().getLast().reason()).contains("storing group assignment");
    assertThat(events()).extracting(Event::durationMs).containsOnlyNulls();
  }

  @Test
  void consumerMembersJoinLeaveAndExpire() {
    String first = GroupClient.memberId(1);
    String second = GroupClient.memberId(2);
    client.now(client.consumerHeartbeat("g", first, 0, List.of()));
    client.now(client.consumerHeartbeat("g", first, -1, List.of()));
    client.now(client.consumerHeartbeat("g", second, 0, List.of()));
    cluster.advance(50_000);

    assertThat(events()).extracting(Event::member).containsExactly(first, first, second, second);
    assertThat(events().toString())
        .containsSubsequence("joins", "left", "joins", "session expired");
    assertThat(events()).extracting(Event::durationMs).doesNotContainNull();
  }

  @Test
  void onlyTheLatestGroupsAndEventsAreKept() {
    for (int i = 0; i < 510; i++) {
      client.now(client.consumerHeartbeat("g" + i, GroupClient.memberId(i), 0, List.of()));
    }
    for (int i = 0; i < 6; i++) {
      client.leave("restarting", client.joinAlone("restarting"));
    }

    assertThat(cluster.host().rebalances().recent()).hasSize(500);
    assertThat(cluster.host().rebalances().recent().getLast().seriesLength()).isEqualTo(12);
    assertThat(events()).hasSize(8);
  }
}

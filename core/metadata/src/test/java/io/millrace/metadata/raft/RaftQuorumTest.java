package io.millrace.metadata.raft;

import static io.millrace.metadata.raft.RaftStage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.RemoveRaftVoterRequestData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

/// Three voters that talk through [RaftChannel] over the virtual network.
class RaftQuorumTest {

  private static final ListenerName CONTROLLER = new ListenerName("CONTROLLER");

  @Test
  void agreesOnALeaderAndWhatItAppends() {
    RaftStage stage = new RaftStage(1, 3);
    stage.startAll();
    RaftStage.Voter leader = stage.awaitLeader();
    List<String> names = append(leader, stage, "t", 20);

    stage.awaitCommitted(names);
  }

  @Test
  void goesOnWithoutItsLeaderAndTakesItBack() {
    RaftStage stage = new RaftStage(2, 3);
    stage.startAll();
    RaftStage.Voter first = stage.awaitLeader();
    List<String> names = append(first, stage, "before", 10);
    stage.awaitCommitted(names);
    stage.kill(first);

    RaftStage.Voter second = stage.awaitLeader();
    assertThat(second.id).isNotEqualTo(first.id);
    names.addAll(append(second, stage, "after", 10));
    stage.awaitCommitted(names);
    stage.start(first.id);
    stage.awaitCommitted(names);
  }

  @Test
  void keepsCommittedDataWhenEveryMachineLosesItsPower() {
    for (long seed = 1; seed <= 2; seed++) {
      RaftStage stage = new RaftStage(seed, 3);
      stage.startAll();
      RaftStage.Voter leader = stage.awaitLeader();
      append(leader, stage, "t", 30);
      List<String> seen = List.copyOf(leader.committed);
      for (int id = 1; id <= 3; id++) {
        stage.powerOff(stage.voter(id));
      }
      stage.startAll();
      RaftStage.Voter next = stage.awaitLeader();

      assertThat(next.committed).startsWith(seen.toArray(new String[0]));
    }
  }

  @Test
  void doesNotElectWithoutAMajority() {
    RaftStage stage = new RaftStage(3, 3);
    stage.startAll();
    RaftStage.Voter leader = stage.awaitLeader();
    for (int id = 1; id <= 3; id++) {
      if (id != leader.id) {
        stage.kill(stage.voter(id));
      }
    }
    stage.world().runFor(30 * SECOND);

    assertThat(leader.raft.client().leaderAndEpoch().isLeader(leader.id)).isFalse();
  }

  /// Other logs on the same disk may keep it busy for seconds.
  @Test
  void keepsALeaderThatWaitsForItsDisk() {
    RaftStage stage = new RaftStage(5, 3);
    stage.startAll();
    RaftStage.Voter leader = stage.awaitLeader();
    int epoch = leader.leader.epoch();
    List<String> names = append(leader, stage, "before", 3);
    stage.awaitCommitted(names);
    leader.node.disk().faults().syncNanos(2 * SECOND);
    for (int i = 0; i < 10; i++) {
      names.addAll(append(leader, stage, "slow" + i, 1));
      stage.world().runFor(5 * SECOND);
    }

    stage.awaitCommitted(names);
    assertThat(stage.awaitLeader().leader.epoch()).isEqualTo(epoch);
  }

  @Test
  void replacesALeaderThatOnlyWaitsForItsDisk() {
    RaftStage stage = new RaftStage(5, 3);
    stage.startAll();
    RaftStage.Voter leader = stage.awaitLeader();
    int epoch = leader.leader.epoch();
    RaftStage.Voter follower = stage.voter(leader.id % 3 + 1);
    leader.node.disk().faults().syncNanos(2 * SECOND);
    long deadline = stage.world().nanos() + 50 * SECOND;
    for (int i = 0; stage.world().nanos() < deadline && follower.leader.epoch() == epoch; i++) {
      append(leader, stage, "slow" + i, 1);
      stage.world().runFor(SECOND / 4);
    }
    stage.world().runFor(SECOND);

    assertThat(follower.leader.leaderId()).isPresent();
    assertThat(follower.leader.isLeader(leader.id)).isFalse();
  }

  /// Half a second each way, from the first election on.
  @Test
  void electsOverSlowLinksAndKeepsWhoWasElected() {
    RaftStage stage = new RaftStage(7, 3);
    stage.world().network().everyLink(link -> link.latency(SECOND * 9 / 20, SECOND / 2));
    stage.startAll();
    RaftStage.Voter first = stage.awaitLeader();
    List<String> names = append(first, stage, "slow", 5);
    stage.awaitCommitted(names);
    int epoch = stage.awaitLeader().leader.epoch();
    stage.world().runFor(300 * SECOND);
    assertThat(stage.awaitLeader().leader.epoch()).isEqualTo(epoch);

    stage.kill(stage.awaitLeader());
    names.addAll(append(stage.awaitLeader(), stage, "next", 5));
    stage.awaitCommitted(names);
  }

  @Test
  void keepsALeaderWithATenthOfACore() {
    RaftStage stage = new RaftStage(8, 3);
    stage.startAll();
    RaftStage.Voter leader = stage.awaitLeader();
    int epoch = leader.leader.epoch();
    leader.node.starve(SECOND / 20, SECOND / 2);
    List<String> names = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      names.addAll(append(leader, stage, "starved" + i, 1));
      stage.world().runFor(12 * SECOND);
    }

    stage.awaitCommitted(names);
    assertThat(stage.awaitLeader().leader.epoch()).isEqualTo(epoch);
  }

  @Test
  void leavesALeaderWhoseDiskDoesNotComeBack() {
    RaftStage stage = new RaftStage(6, 3);
    stage.startAll();
    RaftStage.Voter leader = stage.awaitLeader();
    leader.node.disk().faults().syncNanos(600 * SECOND);
    append(leader, stage, "lost", 1);
    stage.world().runFor(12 * SECOND);

    assertThat(stage.voter(leader.id % 3 + 1).leader.leaderId()).isPresent();
    assertThat(stage.voter(leader.id % 3 + 1).leader.isLeader(leader.id)).isFalse();
  }

  /// Kafka's client asks to be polled again at once for as long as an observer reaches nobody.
  @Test
  void anObserverThatReachesNobodyRests() {
    RaftStage stage = new RaftStage(4, 3);
    stage.startAll();
    RaftStage.Voter leader = stage.awaitLeader();
    stage.start(4);
    append(leader, stage, "t", 5);
    stage.world().runFor(SECOND);
    assertThat(stage.voter(4).committed).isEqualTo(leader.committed);
    for (int id = 1; id <= 3; id++) {
      stage.powerOff(stage.voter(id));
    }
    stage.world().runFor(5 * SECOND);
    long before = stage.world().trace().entries();
    stage.world().runFor(10 * SECOND);

    assertThat(stage.world().trace().entries() - before).as("events in 10 s").isLessThan(10_000);
  }

  /// Kafka's client asks again a round trip after each answer.
  @Test
  void asksForALeaderNowAndThenWhileThereIsNone() {
    RaftStage stage = new RaftStage(4, 3);
    stage.startAll();
    RaftStage.Voter leader = stage.awaitLeader();
    stage.kill(leader);
    stage.kill(stage.voter(leader.id % 3 + 1));
    stage.world().runFor(5 * SECOND);
    long before = stage.world().trace().entries();
    stage.world().runFor(10 * SECOND);

    assertThat((stage.world().trace().entries() - before) / 10).isLessThan(1_500);
  }

  /// What the old leader wrote alone reaches further than the record with the new voters.
  @Test
  void learnsOfVotersThatWereWrittenWhereItsLogIsCut() {
    RaftStage stage = new RaftStage(7, 3);
    stage.startAll();
    RaftStage.Voter old = stage.awaitLeader();
    List<String> names = append(old, stage, "before", 3);
    stage.awaitCommitted(names);
    stage.world().network().partition(List.of(RaftStage.name(old.id)));
    append(old, stage, "alone", 20);
    stage.world().runUntil(() -> successor(stage, old).isPresent(), 60 * SECOND);
    RaftStage.Voter next = successor(stage, old).orElseThrow();
    names.addAll(append(next, stage, "after", 1));
    stage.world().runUntil(() -> next.committed.equals(names), 60 * SECOND);
    remove(next, old.id);
    stage.world().runUntil(() -> !knows(next, old.id), 60 * SECOND);
    stage.world().network().heal();
    names.addAll(append(next, stage, "healed", 40));
    stage.awaitCommitted(names);

    assertThat(knows(old, old.id)).isFalse();
    assertThat(knows(old, next.id)).isTrue();
  }

  private static Optional<RaftStage.Voter> successor(RaftStage stage, RaftStage.Voter old) {
    return IntStream.rangeClosed(1, 3)
        .mapToObj(stage::voter)
        .filter(it -> it != old && it.leads())
        .findFirst();
  }

  private static void remove(RaftStage.Voter leader, int id) {
    leader.raft.handle(
        CONTROLLER,
        new RequestHeaderData()
            .setRequestApiKey(ApiKeys.REMOVE_RAFT_VOTER.id)
            .setRequestApiVersion(ApiKeys.REMOVE_RAFT_VOTER.latestVersion()),
        new RemoveRaftVoterRequestData()
            .setClusterId(RaftStage.CLUSTER)
            .setVoterId(id)
            .setVoterDirectoryId(new Uuid(77, id)),
        answer -> assertThat(((RemoveRaftVoterResponseData) answer).errorCode()).isZero());
  }

  private static boolean knows(RaftStage.Voter voter, int id) {
    return voter.raft.client().voterNode(id, CONTROLLER).isPresent();
  }

  private static List<String> append(
      RaftStage.Voter leader, RaftStage stage, String prefix, int count) {
    List<String> names = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      names.add(prefix + i);
      leader.append(names.getLast());
      stage.world().runFor(SECOND / 100);
    }
    return names;
  }
}

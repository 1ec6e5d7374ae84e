package io.millrace.server.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.Clock;
import io.millrace.virtual.VirtualNode;
import io.millrace.virtual.VirtualWorld;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VerifiedClockTest {
  private static final long YEAR_MS = 365L * 86_400_000;
  private static final long WAIT_MS = 300_000;
  private static final Set<Integer> THREE = Set.of(1, 2, 3);

  private final VirtualWorld world = VirtualWorld.builder(1).build();
  private final VirtualNode node = world.node("n");
  private final VerifiedClock clock = new VerifiedClock(node.clock(), WAIT_MS);
  private final long right = clock.machineOrigin();

  /// This is node 1. The others follow, each with the error of its clock.
  private void vote(Set<Integer> voters, boolean hasPeers, long... errorsMs) {
    SortedMap<Integer, Long> origins = new TreeMap<>(Map.of(1, clock.machineOrigin()));
    for (long errorMs : errorsMs) {
      origins.put(origins.size() + 1, right + errorMs);
    }
    clock.onVote(new ClockVote(1, origins, voters, hasPeers));
  }

  private void pass(long ms) {
    world.runFor(ms * 1_000_000);
  }

  private void assertPausedAtTheRightTime() {
    assertThat(clock.expiryMs()).isEqualTo(Clock.UNVERIFIED);
    assertThat(clock.wallMs()).isEqualTo(world.clock().wallMs());
  }

  private void assertExpires() {
    assertThat(clock.expiryMs()).isEqualTo(node.clock().wallMs());
  }

  @Test
  void aConfirmationByMostVotersOutlastsTheirAbsenceButNoJump() {
    vote(THREE, true);
    assertPausedAtTheRightTime();
    vote(THREE, true, 0);
    assertExpires();
    pass(YEAR_MS);
    vote(THREE, true);
    assertExpires();
    node.jumpClock(YEAR_MS);
    vote(THREE, true);
    assertPausedAtTheRightTime();
  }

  @Test
  void aMinorityKeepsAConfirmationOnlyWhileItAgreesAndHasNotJumped() {
    Set<Integer> five = Set.of(1, 2, 3, 4, 5);
    vote(five, true, 0);
    assertPausedAtTheRightTime();
    vote(five, true, 0, 0);
    vote(five, true, 0);
    assertExpires();
    vote(five, true, 0, YEAR_MS);
    assertPausedAtTheRightTime();

    vote(five, true, 0, 0);
    node.jumpClock(YEAR_MS);
    vote(five, true, YEAR_MS);
    pass(WAIT_MS);
    vote(five, true, YEAR_MS);
    assertThat(clock.expiryMs()).isEqualTo(Clock.UNVERIFIED);
  }

  @ParameterizedTest
  @ValueSource(longs = {YEAR_MS, -YEAR_MS, 61_000})
  void theFirstReadNoticesAJump(long jumpMs) {
    vote(THREE, true, 0, 0);
    node.jumpClock(jumpMs);
    assertPausedAtTheRightTime();
  }

  @Test
  void brokersOutvoteTheOnlyController() {
    node.jumpClock(YEAR_MS);
    vote(Set.of(1), true);
    assertThat(clock.expiryMs()).isEqualTo(Clock.UNVERIFIED);
    vote(Set.of(1), true, 0, 0);
    assertPausedAtTheRightTime();
    vote(Set.of(1), true);
    assertPausedAtTheRightTime();
  }

  @Test
  void aStartingBrokerTakesTheTimeOfTheOnlyController() {
    node.jumpClock(-YEAR_MS);
    vote(Set.of(2), true, 0);
    assertPausedAtTheRightTime();
  }

  @Test
  void aRunningNodeKeepsItsTimeInATie() {
    vote(Set.of(2), true, 0);
    vote(Set.of(2), true, -YEAR_MS);
    assertPausedAtTheRightTime();
  }

  @Test
  void aJumpOfAllNodesIsAcceptedAfterTheWait() {
    vote(THREE, true, 0, 0);
    node.jumpClock(YEAR_MS);
    assertAcceptedAfter(WAIT_MS, () -> vote(THREE, true, YEAR_MS, YEAR_MS));
  }

  @Test
  void aSingleNodeAcceptsAJumpAfterAnHour() {
    vote(Set.of(1), false);
    node.jumpClock(YEAR_MS);
    assertThat(clock.wallMs()).isEqualTo(node.clock().wallMs());
    assertAcceptedAfter(3_600_000, () -> vote(Set.of(1), false));
  }

  private void assertAcceptedAfter(long waitMs, Runnable round) {
    round.run();
    pass(waitMs - 1);
    round.run();
    assertThat(clock.expiryMs()).isEqualTo(Clock.UNVERIFIED);
    pass(1);
    round.run();
    assertExpires();
  }

  @Test
  void aContradictedClockIsNotTrustedWhenItsPeerStops() {
    node.jumpClock(YEAR_MS);
    vote(Set.of(1), true, 0);
    pass(VerifiedClock.UNWITNESSED_WAIT_MS);
    vote(Set.of(1), true);
    assertThat(clock.expiryMs()).isEqualTo(Clock.UNVERIFIED);
    node.jumpClock(-YEAR_MS);
    vote(Set.of(1), true, 0);
    assertExpires();
  }

  @Test
  void aContradictedVoterIsNotTrustedWhenItLeadsOlderPeers() {
    node.jumpClock(YEAR_MS);
    vote(Set.of(1, 2), true, 0);
    vote(Set.of(1), false);
    assertThat(clock.expiryMs()).isEqualTo(Clock.UNVERIFIED);
  }

  @Test
  void expiryResumesWhenAPeerThatJumpedStops() {
    vote(Set.of(1), true, 0);
    vote(Set.of(1), true, YEAR_MS);
    vote(Set.of(1), true);
    assertExpires();
  }

  @Test
  void aStartingBrokerDoesNotFollowTheOnlyControllerIntoThePast() {
    vote(Set.of(2), true, -YEAR_MS);
    assertPausedAtTheRightTime();
  }

  @Test
  void expiryContinuesWhileOneOfThreeOlderControllersIsDown() {
    Set<Integer> voters = Set.of(2, 3, 4);
    vote(ClockVote.counted(voters, Set.of(1), Set.of(3)), true);
    assertPausedAtTheRightTime();
    vote(ClockVote.counted(voters, Set.of(1, 2), Set.of(3)), true, 0);
    assertExpires();
  }

  @Test
  void brokersDecideIfNoVoterReportsATime() {
    vote(Set.of(), true, 0);
    assertExpires();
    vote(Set.of(), true, YEAR_MS);
    assertPausedAtTheRightTime();
  }

  @Test
  void aVetoPausesOnlyANodeThatReadsNoOtherClock() {
    clock.veto();
    vote(THREE, true, 0);
    assertExpires();
    vote(Set.of(1), false);
    assertPausedAtTheRightTime();
    pass(VerifiedClock.VETO_MS);
    vote(Set.of(1), false);
    assertExpires();
  }
}

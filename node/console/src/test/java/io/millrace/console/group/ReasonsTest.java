package io.millrace.console.group;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// What a broker sees of a group, and the sentence that follows.
class ReasonsTest {

  private int members = 2;
  private int memberChanges;
  private boolean falling;
  private long committed = 100;
  private long standsMs = 60_000;
  private long fetched = -1;
  private boolean withheld;
  private long idleMs;
  private long stable = 500;
  private @Nullable Long blockingProducer;

  private @Nullable String reason() {
    return Reasons.of(
        new Reasons.Signs(
            new TopicPartition("flights", 1),
            members,
            memberChanges,
            falling,
            50,
            committed,
            500,
            standsMs,
            60_000,
            fetched,
            idleMs,
            withheld,
            stable,
            blockingProducer));
  }

  @Test
  void whoHasReadAllIsInNoTrouble() {
    committed = 500;
    assertThat(reason()).isNull();
  }

  @Test
  void whoStillCommitsIsInTroubleOnlyWhereItFallsBehind() {
    standsMs = 1_000;
    assertThat(reason()).isNull();
    falling = true;
    assertThat(reason()).startsWith("Producers write faster than it reads");
  }

  @Test
  void theSameFetchAgainAndAgainMeansThatTheRecordFails() {
    fetched = 100;
    assertThat(reason())
        .isEqualTo(
            "It fetches the record at offset 100 of partition 1 of flights again and again, and"
                + " most likely fails on it");
  }

  @Test
  void fetchesThatGoOnMeanThatItDoesNotCommit() {
    fetched = 300;
    assertThat(reason()).isEqualTo("It reads partition 1 of flights, but does not commit");
    idleMs = 20_000;
    assertThat(reason()).startsWith("It is still processing records");
  }

  @Test
  void whoIsHeldBackByAQuotaIsToldSoEvenIfItCommits() {
    withheld = true;
    standsMs = 1_000;
    assertThat(reason()).isEqualTo("A quota throttles its fetches from partition 1 of flights");
  }

  @Test
  void othersReasonsComeFirst() {
    fetched = 100;
    stable = 100;
    assertThat(reason()).startsWith("It waits for a transaction");
    blockingProducer = 4711L;
    assertThat(reason()).startsWith("It waits for a transaction of producer 4711");
    memberChanges = 7;
    assertThat(reason()).startsWith("The group has rebalanced");
    members = 0;
    assertThat(reason()).startsWith("The group has no members");
    committed = 10;
    assertThat(reason())
        .isEqualTo("40 records of partition 1 of flights were deleted before they were read");
  }
}

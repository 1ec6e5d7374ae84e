package io.millrace.acceptance.parity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.acceptance.harness.Smoke;
import io.millrace.acceptance.parity.GroupSpec.Commits;
import io.millrace.acceptance.parity.GroupSpec.Restarts;
import io.millrace.acceptance.parity.Scenario.Library;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// The events of these histories begin at 1 s and at 10 s, and they end at 20 s.
@Smoke
class CountingTest {
  private static final String TWO_RECORDS =
      """
      1000 p SENT p:0
      1001 p ACKED p:0
      1002 p SENT p:1
      1003 p ACKED p:1
      """;

  @Test
  void aFaultlessRunHasNoCounts() {
    String reads = "1100 g READ t 0 0 p:0\n1100 g READ t 0 1 p:1\n";
    assertThat(count(TWO_RECORDS + reads, "p:0 p:1", group(Commits.EACH_BATCH, false))).isEmpty();
  }

  @Test
  void countsLostDuplicatedAndReorderedRecords() {
    assertThat(count(TWO_RECORDS, "p:1")).containsExactly("1 p LOST 1");
    assertThat(count(TWO_RECORDS, "p:0 p:1 p:0 p:0")).containsExactly("1 p DUPLICATED 2");
    assertThat(count(TWO_RECORDS, "p:1 p:0")).containsExactly("1 p REORDERED 1");
  }

  @Test
  void aFailedRecordMayBeStoredButAnAbortedOneMayNot() {
    String failed = "1000 p SENT p:0\n1001 p FAILED p:0\n1001 p ERROR timed out\n";
    failed += "1002 p SENT p:1\n1003 p ACKED p:1\n";
    assertThat(count(failed, "p:0 p:1")).containsExactly("1 p ERRORS 1");
    assertThat(count(failed, "p:1")).containsExactly("1 p ERRORS 1");
    String aborted = "1000 p SENT p:0\n1001 p ABORTED p:0\n";
    assertThat(count(aborted, "")).isEmpty();
    assertThat(count(aborted, "p:0")).containsExactly("1 p DUPLICATED 1");
  }

  @Test
  void commitsThatFailDuringARebalanceCountOncePerHeartbeatInterval() {
    String errors = "1000 g ERROR %1$s\n2000 g ERROR %1$s\n3999 g ERROR %1$s\n4000 g ERROR %1$s\n";
    assertThat(count(errors.formatted("RebalanceInProgressException"), ""))
        .containsExactly("1 g ERRORS 2");
    assertThat(count(errors.formatted("CommitFailedException"), ""))
        .containsExactly("1 g ERRORS 4");
  }

  @Test
  void aRecordThatNoProducerSentFailsTheRun() {
    assertThatThrownBy(() -> count(TWO_RECORDS, "p:0 p:1 p:2")).hasMessageContaining("p:2");
  }

  @Test
  void overlappingWaitsCountEachWholeSecondOnce() {
    String waits = "7500 p SENT p:0\n8200 p SENT p:1\n11900 p ACKED p:0\n11900 p ACKED p:1\n";
    assertThat(count(waits, "p:0 p:1"))
        .containsExactly("1 p STALLED_SECONDS 2", "2 p STALLED_SECONDS 1");
  }

  @Test
  void aRecordWithoutAnOutcomeWaitsUntilTheEndAndIsAnError() {
    assertThat(count("15000 p SENT p:0\n", ""))
        .containsExactly("2 p ERRORS 1", "2 p STALLED_SECONDS 5");
  }

  @Test
  void givingUpOrSkippingARecordDoesNotEndItsWait() {
    String failed = "1000 p SENT p:0\n1001 p FAILED p:0\n5000 p SENT p:1\n5001 p ACKED p:1\n";
    assertThat(count(failed, "p:1")).containsExactly("1 p STALLED_SECONDS 4");
    String skipped = failed.replace("FAILED", "ACKED") + "5002 g READ t 0 1 p:1\n";
    assertThat(count(skipped, "p:0 p:1", group(Commits.NEVER, true)))
        .containsExactly("1 g STALLED_SECONDS 3");
  }

  @Test
  void aGroupThatStopsReadingWaitsUntilTheEnd() {
    String history = TWO_RECORDS + "1100 g READ t 0 0 p:0\n";
    assertThat(count(history, "p:0 p:1", group(Commits.EACH_BATCH, false)))
        .containsExactly("1 g SKIPPED 1", "1 g STALLED_SECONDS 8", "2 g STALLED_SECONDS 10");
  }

  @Test
  void countsSkipsAndReplaysUnlessTheGroupHasAskedForThem() {
    String history = TWO_RECORDS + "1100 g READ t 0 1 p:1\n12000 g READ t 0 1 p:1\n";
    assertThat(count(history, "p:0 p:1", group(Commits.EACH_BATCH, false)))
        .containsExactly("1 g SKIPPED 1", "2 g REPLAYED 1");
    assertThat(count(history, "p:0 p:1", group(Commits.NEVER, false)))
        .containsExactly("1 g SKIPPED 1");
    assertThat(count(history, "p:0 p:1", group(Commits.FIRST_TOPIC, true)))
        .containsExactly("2 g REPLAYED 1");
  }

  @Test
  void countsLateDeliveriesAndRecordsThatAreGoneAfterTheirDelivery() {
    String reads = "4500 g READ t 0 0 p:0\n4500 g READ t 0 1 p:1\n";
    assertThat(count(TWO_RECORDS + reads, "p:0", group(Commits.EACH_BATCH, false)))
        .containsExactly("1 g LOST 1", "1 g STALLED_SECONDS 2", "1 p LOST 1");
  }

  @Test
  void theBatchTimeOfASlowGroupIsNoStall() {
    var slow =
        new GroupSpec(
            "g", Library.JAVA, 1, false, Commits.NEVER, Restarts.NEVER, false, false, false, true);
    String reads = "3100 g READ t 0 0 p:0\n%d g READ t 0 1 p:1\n";
    assertThat(count(TWO_RECORDS + reads.formatted(5100), "p:0 p:1", slow)).isEmpty();
    assertThat(count(TWO_RECORDS + reads.formatted(8100), "p:0 p:1", slow))
        .containsExactly("1 g STALLED_SECONDS 2");
  }

  @Test
  void aRestartingStaticMemberMayOverlookOnlyAnAddedPartition() {
    var stored = List.of(new StoredRecord("t 2", 0, "p:0"), new StoredRecord("t 3", 0, "p:1"));
    var history = new History(List.of(1_000L), 20_000, Observation.parse(TWO_RECORDS), stored);
    assertThat(Counting.count(history, List.of(staticGroup(Restarts.ROLLING))))
        .hasToString("1 g SKIPPED 1\n1 g STALLED_SECONDS 18\n");
    assertThat(Counting.count(history, List.of(staticGroup(Restarts.NEVER))))
        .hasToString("1 g SKIPPED 2\n1 g STALLED_SECONDS 18\n");
  }

  @Test
  void aRefusedAssignorExcusesOnlyItsOwnSecondsInAGroupThatChangesIt() {
    String history = TWO_RECORDS + "3000 g ERROR InconsistentGroupProtocolException\n";
    history += "9000 g READ t 0 0 p:0\n9000 g READ t 0 1 p:1\n";
    assertThat(count(history, "p:0 p:1", staticGroup(Restarts.NEW_ASSIGNOR)))
        .containsExactly("1 g STALLED_SECONDS 3");
    assertThat(count(history, "p:0 p:1", staticGroup(Restarts.ROLLING)))
        .containsExactly("1 g ERRORS 1", "1 g STALLED_SECONDS 7");
  }

  @Test
  void ignoresALineThatIsStillBeingWritten() {
    assertThat(count(TWO_RECORDS + "1004 p SE", "p:0 p:1")).isEmpty();
  }

  private static GroupSpec group(Commits commits, boolean fromEnd) {
    return new GroupSpec(
        "g", Library.JAVA, 1, false, commits, Restarts.NEVER, fromEnd, false, false, false);
  }

  private static GroupSpec staticGroup(Restarts restarts) {
    return new GroupSpec(
        "g", Library.LIBRDKAFKA, 1, false, Commits.AUTOMATIC, restarts, false, false, true, false);
  }

  /// @param log the stored values of one partition
  private static List<String> count(String output, String log, GroupSpec... groups) {
    List<String> values = log.isEmpty() ? List.of() : List.of(log.split(" "));
    List<StoredRecord> stored =
        IntStream.range(0, values.size())
            .mapToObj(i -> new StoredRecord("t 0", i, values.get(i)))
            .toList();
    var history = new History(List.of(1_000L, 10_000L), 20_000, Observation.parse(output), stored);
    return Counting.count(history, List.of(groups)).toString().lines().toList();
  }
}

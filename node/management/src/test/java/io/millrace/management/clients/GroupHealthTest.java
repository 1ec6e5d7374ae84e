package io.millrace.management.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.group.GroupRebalances;
import io.millrace.admin.group.GroupSnapshot;
import io.millrace.admin.group.LagSnapshot;
import io.millrace.admin.group.NextRecord;
import io.millrace.admin.health.Problem;
import io.millrace.admin.report.ReaderPlace;
import io.millrace.admin.topic.LogRange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// One group and one partition over hours and days, with the default limits.
class GroupHealthTest {
  private static final TopicPartition JOBS = new TopicPartition("jobs", 0);
  private static final Duration MINUTES = Duration.ofMinutes(3);

  private final GroupHealth health =
      new GroupHealth(_ -> new GroupHealth.Retention(Duration.ofDays(7).toMillis(), -1));

  private long nowMs = Duration.ofDays(1_000).toMillis();
  private boolean hasMember = true;
  private @Nullable Long committed;
  private long lastCommitMs;
  private LogRange range = new LogRange(0, 100);
  private List<NextRecord> nextRecords = List.of();
  private List<GroupRebalances> rebalances = List.of();
  private LeaderReports leaders = LeaderReports.NONE;

  private List<String> warningsAfter(Duration time) {
    nowMs += time.toMillis();
    var member = new GroupSnapshot.Member("m", "worker-1", "host", List.of(JOBS));
    var group =
        new GroupSnapshot(
            "billing",
            GroupType.CLASSIC,
            hasMember ? GroupState.STABLE : GroupState.EMPTY,
            "",
            hasMember ? List.of(member) : List.of(),
            committed == null ? Map.of() : Map.of(JOBS, committed));
    var lag =
        new LagSnapshot(true, 0, List.of(group), List.of(), Map.of(JOBS, range))
            .withNextRecords(nextRecords);
    var sample = new GroupHealth.Sample(lag, rebalances, Map.of("billing", lastCommitMs), nowMs);
    return health.problems(sample, leaders).stream().map(Problem::text).toList();
  }

  private void commit(long offset) {
    committed = offset;
    lastCommitMs = nowMs;
    assertThat(warningsAfter(Duration.ZERO)).isEmpty();
  }

  private void leaveAfter(Duration time, String reason) {
    nowMs += time.toMillis();
    hasMember = false;
    var event = new GroupRebalances.Rebalance(nowMs, "m", reason, 0L);
    rebalances = List.of(new GroupRebalances("billing", nowMs, 1, List.of(event)));
    warningsAfter(Duration.ZERO);
  }

  @ParameterizedTest
  @CsvSource({"10, not provided, 1", "300, not provided, 24", "10, poll timeout has expired, 24"})
  void aConsumerThatHangsUntilItLeavesIsNamedForALimitedTime(
      int seconds, String reason, int hours) {
    commit(10);
    leaveAfter(Duration.ofSeconds(seconds), reason);

    assertThat(warningsAfter(MINUTES)).singleElement().asString().contains("billing", "left");
    assertThat(warningsAfter(Duration.ofHours(hours).minusMinutes(4))).hasSize(1);
    assertThat(warningsAfter(MINUTES)).isEmpty();
  }

  @Test
  void aConsumerThatHangsBeforeItsFirstCommitIsNamedAlsoAfterItLeaves() {
    assertThat(warningsAfter(Duration.ZERO)).isEmpty();
    assertThat(warningsAfter(MINUTES)).singleElement().asString().contains("committed nothing");

    leaveAfter(MINUTES, "");
    assertThat(warningsAfter(MINUTES)).hasSize(1);

    hasMember = true;
    commit(50);
  }

  @ParameterizedTest
  @CsvSource({"worker-*, 1, 0", "worker-*, 100, 1", "audit-*, 1, 1"})
  void aConsumerThatFetchesNeedNotCommit(String clientId, int idleSeconds, int warnings) {
    var reader = new ReaderPlace(JOBS, 100, idleSeconds * 1_000_000_000L, -1, clientId);
    leaders = new LeaderReports(Map.of(), Set.of(), Map.of(JOBS, List.of(reader)));
    warningsAfter(Duration.ZERO);

    assertThat(warningsAfter(MINUTES)).hasSize(warnings);
    assertThat(warningsAfter(Duration.ofHours(1))).isEmpty();
  }

  @Test
  void retentionNeitherDelaysNorRenewsTheWarningBeforeAFirstCommit() {
    warningsAfter(Duration.ZERO);
    for (int minute = 1; minute <= 90; minute++) {
      range = new LogRange(10L * minute, 100 + 10L * minute);

      assertThat(warningsAfter(Duration.ofMinutes(1)))
          .as("minute %d", minute)
          .hasSize(minute >= 3 && minute <= 10 ? 1 : 0);
    }
  }

  @Test
  void aConsumerWithALongPollIntervalIsNamedAgainWhenItLeaves() {
    warningsAfter(Duration.ZERO);
    assertThat(warningsAfter(Duration.ofMinutes(20))).isEmpty();

    leaveAfter(Duration.ofMinutes(10), "");
    assertThat(warningsAfter(Duration.ZERO)).singleElement().asString().contains("left");
  }

  @Test
  void retentionIsNoAppendToAQuietPartition() {
    leaders = new LeaderReports(Map.of(), Set.of(JOBS), Map.of());
    warningsAfter(Duration.ZERO);
    range = new LogRange(50, 100);
    warningsAfter(MINUTES);

    assertThat(warningsAfter(MINUTES)).isEmpty();
  }

  @Test
  void aConsumerAtTheEndOfAQuietPartitionHasNothingToCommit() {
    leaders = new LeaderReports(Map.of(), Set.of(JOBS), Map.of());
    warningsAfter(Duration.ZERO);
    assertThat(warningsAfter(MINUTES)).isEmpty();

    range = new LogRange(0, 101);
    assertThat(warningsAfter(Duration.ZERO)).isEmpty();
    assertThat(warningsAfter(MINUTES)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "100, 30, not provided",
    "90, 1, not provided",
    "90, 30, the consumer is being closed"
  })
  void aNightlyJobRaisesNoWarning(long offset, int idleSeconds, String reason) {
    commit(offset);
    leaveAfter(Duration.ofSeconds(idleSeconds), reason);
    range = new LogRange(0, 5_000);

    assertThat(warningsAfter(MINUTES)).isEmpty();
    assertThat(warningsAfter(MINUTES)).isEmpty();
    assertThat(warningsAfter(Duration.ofHours(23))).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "47, 1", "49, 0", "169, 1", "193, 0"})
  void aStoppedGroupsLossIsReportedUntilItCountsAsAbandoned(int hours, int warnings) {
    hasMember = false;
    commit(20);
    range = new LogRange(900, 900);

    assertThat(warningsAfter(Duration.ofHours(hours)))
        .hasSize(warnings)
        .allMatch(it -> it.contains("880 records"));
  }

  @Test
  void deletedMarkersAreNoLoss() {
    nextRecords = List.of(new NextRecord(JOBS, 90, 100, null));
    commit(90);
    range = new LogRange(100, 100);

    assertThat(warningsAfter(MINUTES)).isEmpty();
  }

  @Test
  void aLagOfOneCountsOnlyIfTheLeaderHasFoundARecord() {
    commit(99);
    assertThat(warningsAfter(MINUTES)).isEmpty();

    nextRecords = List.of(new NextRecord(JOBS, 99, 99, null));
    warningsAfter(Duration.ZERO);
    assertThat(warningsAfter(MINUTES)).hasSize(1);
  }
}

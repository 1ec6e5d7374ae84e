package io.millrace.admin.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.admin.health.QuorumView.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class QuorumHealthTest {
  private static final long NOW_MS = 1_000_000;
  private static final Uuid OLD_DISK = new Uuid(1, 1);
  private static final Uuid NEW_DISK = new Uuid(2, 2);

  private final List<Member> voters = new ArrayList<>(List.of(current(1), current(2)));
  private final List<Member> observers = new ArrayList<>();
  private final Map<Integer, String> controllers = new TreeMap<>();

  @ParameterizedTest
  @ValueSource(longs = {-1, NOW_MS - 1_000, NOW_MS - 600_000})
  void aVoterWithANewDiskIsReportedWithTheCommandsThatRestoreIt(long lastVoterFetchMs) {
    voters.add(new Member(3, 5, lastVoterFetchMs, lastVoterFetchMs, OLD_DISK));
    observers.add(new Member(3, 0, NOW_MS, NOW_MS, NEW_DISK));
    controllers.put(3, "host3:9093");

    assertThat(kinds()).containsExactly(ProblemKind.VOTER_REPLACED);
    Problem problem = problems().getFirst();
    assertThat(problem.kind().blocksRestart()).isTrue();
    assertThat(problem.text()).endsWith("if one more fails, there is no active controller");
    assertThat(problem.remedy())
        .endsWith("millrace quorum remove 3 && millrace quorum add 3 --endpoint host3:9093");
  }

  @Test
  void theFormerEntriesOfARestoredVoterAreIgnored() {
    voters.add(new Member(3, 0, NOW_MS, NOW_MS, NEW_DISK));
    observers.add(new Member(3, 5, NOW_MS - 2_000, NOW_MS - 2_000, OLD_DISK));
    controllers.put(3, "host3:9093");

    assertThat(kinds()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1, 2, true", "2, 1, true", "3, 2, true", "3, 1, false", "1, 1, false"})
  void observerControllersFailTheStrictCheckIfTheirVotesWouldTolerateAnotherFailure(
      int voterCount, int observerCount, boolean degraded) {
    voters.clear();
    for (int id = 1; id <= voterCount + observerCount; id++) {
      (id <= voterCount ? voters : observers).add(current(id));
      controllers.put(id, "host:" + id);
    }

    assertThat(kinds()).hasSize(observerCount).allMatch(kind -> kind.blocksRestart() == degraded);
  }

  @Test
  void brokersAndStoppedControllersAreNoMissingVoters() {
    observers.add(current(3));
    observers.add(new Member(4, 0, NOW_MS - 60_000, NOW_MS - 60_000, OLD_DISK));
    controllers.put(4, "host4:9093");

    assertThat(kinds()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"3, 999000, false", "3, 990000, true", "3, -1, false", "5000, -1, true"})
  void aVoterThatFetchesButStaysBehindIsReported(long lag, long caughtUpMs, boolean reported) {
    voters.add(new Member(3, lag, NOW_MS, caughtUpMs, OLD_DISK));

    assertThat(kinds()).isEqualTo(reported ? List.of(ProblemKind.VOTER_LAGGING) : List.of());
  }

  @Test
  void theRemedyForAStaticQuorumChangesNoVoters() {
    voters.add(new Member(3, -1, -1, -1, Uuid.ZERO_UUID));

    assertThat(kinds()).containsExactly(ProblemKind.VOTER_SILENT);
    assertThat(problems().getFirst().remedy()).doesNotContain("quorum remove");
  }

  private static Member current(int id) {
    return new Member(id, 0, NOW_MS, NOW_MS, OLD_DISK);
  }

  private List<ProblemKind> kinds() {
    return problems().stream().map(Problem::kind).toList();
  }

  private List<Problem> problems() {
    var view = new QuorumView(1, 1, NOW_MS, 0, voters, observers);
    List<Problem> found = new ArrayList<>();
    new QuorumHealth(
            new QuorumStatus.Active(view, VoterRacks.NONE, new ObserverControllers(controllers)))
        .addTo(found);
    return found;
  }
}

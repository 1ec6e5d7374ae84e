package io.millrace.acceptance.parity;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.acceptance.chaos.Topology;
import io.millrace.acceptance.harness.Smoke;
import io.millrace.acceptance.harness.Suite;
import io.millrace.acceptance.parity.GroupSpec.Commits;
import io.millrace.acceptance.parity.GroupSpec.Restarts;
import io.millrace.acceptance.parity.ProducerSpec.Delivery;
import io.millrace.acceptance.parity.Scenario.Event;
import io.millrace.acceptance.parity.Scenario.Library;
import io.millrace.acceptance.parity.Scenario.Security;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Each list has the counts of the runs on one broker. A verdict that asks for more runs fails.
@Smoke
class VerdictTest {
  private static final Scenario SCENARIO =
      new Scenario(
          0,
          new Topology(3, 3, false, false),
          Security.PLAINTEXT,
          List.of(),
          "",
          List.of(
              new ProducerSpec("java", Library.JAVA, Delivery.DEFAULT, false, false),
              new ProducerSpec("python", Library.LIBRDKAFKA, Delivery.DEFAULT, false, false),
              new ProducerSpec("acks-1", Library.JAVA, Delivery.ACKS_1, false, false),
              new ProducerSpec("js-acks-0", Library.KAFKAJS, Delivery.ACKS_0, true, false)),
          List.of(
              group("java-manual", Library.JAVA, Commits.EACH_BATCH),
              group("js-manual", Library.KAFKAJS, Commits.EACH_BATCH),
              group("js-automatic", Library.KAFKAJS, Commits.AUTOMATIC)),
          List.of(
              new Event(new Fault.Pause(List.of(2, 3), 8), List.of()),
              new Event(new Fault.NewAddress(1), List.of())));

  @Test
  void aCountWithinTheSlackNeedsNoRunOnKafka() {
    assertThat(judge(List.of(), List.of("1 python DUPLICATED 5"))).isEmpty();
    assertThat(judge(List.of("", ""), List.of("1 python DUPLICATED 6", "1 python DUPLICATED 6")))
        .hasSize(1);
  }

  @Test
  void aCountWithinTheToleranceNeedsNoSecondRun() {
    assertThat(judge(List.of("1 python DUPLICATED 20"), List.of("1 python DUPLICATED 35")))
        .isEmpty();
  }

  @Test
  void anExcessInBothRunsFails() {
    assertThat(
            judge(
                List.of("1 python DUPLICATED 20", ""),
                List.of("1 python DUPLICATED 36", "1 python DUPLICATED 508")))
        .containsExactly("event 1, python, DUPLICATED: Millrace [36, 508], Kafka [20, 0]");
  }

  @Test
  void anExcessPassesUnlessTheSameOneRepeatsAndKafkaNeverHasIt() {
    String excess = "1 python DUPLICATED 508";
    assertThat(judge(List.of(""), List.of(excess, "2 python DUPLICATED 508"))).isEmpty();
    assertThat(judge(List.of("", excess), List.of(excess, excess))).isEmpty();
  }

  @Test
  void aBrokenGuaranteeFailsWithoutARepeatEvenIfKafkaBreaksItToo() {
    for (String count :
        List.of(
            "1 java LOST 1",
            "1 java DUPLICATED 1",
            "1 java REORDERED 1",
            "1 python LOST 1",
            "1 java-manual LOST 1")) {
      assertThat(judge(List.of(count), List.of(count))).hasSize(1);
    }
    assertThat(judge(List.of(""), List.of("1 java ERRORS 9", "2 java LOST 1"))).hasSize(1);
    assertThat(judge(List.of(""), List.of("1 acks-1 LOST 1"))).isEmpty();
    assertThat(judge(List.of(""), List.of("1 js-manual LOST 1", ""))).isEmpty();
  }

  @Test
  void aRunThatEndedEarlyRefutesNothing() {
    Counts excess = Counts.parse("2 python DUPLICATED 508");
    Counts early = new Counts().endingAfter(1);
    var verdict = new Verdict(SCENARIO, true);
    assertThat(verdict.excesses(_ -> new Counts(), run -> run == 1 ? excess : early)).hasSize(1);
    assertThat(verdict.excesses(_ -> early, _ -> excess)).as("without a reference").isEmpty();
  }

  @Test
  void oneFailedAdminCallIsAnExcess() {
    String failed = "1 operator ERRORS 1";
    assertThat(judge(List.of("", ""), List.of(failed, failed))).hasSize(1);
  }

  @Test
  void aGainInOneEventDoesNotHideALossInAnother() {
    String kafka = "1 java STALLED_SECONDS 60";
    String millrace = "2 java STALLED_SECONDS 10";
    assertThat(judge(List.of(kafka, kafka), List.of(millrace, millrace))).hasSize(1);
  }

  @Test
  void stallsDoNotCountOnABusyMachine() {
    var verdict = new Verdict(SCENARIO, false);
    assertThat(verdict.excesses(_ -> new Counts(), _ -> Counts.parse("2 java STALLED_SECONDS 99")))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1 acks-1 STALLED_SECONDS 12",
        "2 js-manual STALLED_SECONDS 75",
        "2 js-automatic REPLAYED 1500"
      })
  void anAcceptedDifferenceIsNoExcess(String count) {
    assertThat(judge(List.of(), List.of(count))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "1 acks-1 STALLED_SECONDS",
        "2 acks-1 STALLED_SECONDS",
        "1 java STALLED_SECONDS",
        "1 acks-1 DUPLICATED",
        "1 python REORDERED",
        "1 java REORDERED",
        "0 js-manual REPLAYED",
        "2 js-manual SKIPPED",
        "2 js-manual STALLED_SECONDS",
        "2 js-automatic REPLAYED",
        "2 js-automatic STALLED_SECONDS",
        "2 java-manual REPLAYED"
      })
  void anAcceptedDifferenceCoversOnlyItsOwnFaultClientMetricAndSize(String key) {
    assertThat(judge(List.of("", ""), List.of(key + " 1501", key + " 1501"))).hasSize(1);
  }

  @Test
  void aReplicationCutMovesNoCoordinator() {
    var cut = new Fault.Cut(List.of(1), Fault.Traffic.REPLICATION, 8);
    var scenario =
        new Scenario(
            0,
            SCENARIO.topology(),
            Security.PLAINTEXT,
            List.of(),
            "",
            SCENARIO.producers(),
            SCENARIO.groups(),
            List.of(new Event(cut, List.of())));
    Counts stalled = Counts.parse("1 js-manual STALLED_SECONDS 60");

    assertThat(new Verdict(scenario, true).excesses(_ -> new Counts(), _ -> stalled)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({
    "1 pattern SKIPPED 99, true",
    "2 pattern SKIPPED 99, false",
    "3 pattern STALLED_SECONDS 99, false",
    "2 pattern REPLAYED 99, true",
    "2 slow STALLED_SECONDS 99, true",
    "1 slow REPLAYED 60, false",
    "1 slow REPLAYED 61, true",
    "2 python REORDERED 40, false",
    "2 python REORDERED 41, true",
    "2 python DUPLICATED 40, true",
    "2 acks-1 REORDERED 40, true",
    "3 python REORDERED 40, true",
    "1 js-acks-0 LOST 6, true",
    "2 js-acks-0 LOST 65, false",
    "2 js-acks-0 LOST 66, true",
    "3 js-acks-0 LOST 25, false",
    "3 js-acks-0 LOST 26, true",
    "2 acks-1 LOST 6, true"
  })
  void earlierEventsAndSlowBatchesExplainOnlyTheirOwnHarm(String count, boolean fails) {
    Commits commits = Commits.EACH_BATCH;
    var scenario =
        new Scenario(
            0,
            SCENARIO.topology(),
            Security.PLAINTEXT,
            List.of(),
            "",
            SCENARIO.producers(),
            List.of(
                new GroupSpec(
                    "pattern",
                    Library.JAVA,
                    1,
                    true,
                    commits,
                    Restarts.NEVER,
                    true,
                    true,
                    false,
                    false),
                new GroupSpec(
                    "slow",
                    Library.JAVA,
                    1,
                    false,
                    commits,
                    Restarts.NEVER,
                    true,
                    true,
                    false,
                    true)),
            List.of(
                new Event(new Fault.NewAddress(1), List.of()),
                new Event(new Fault.Pause(List.of(1), 8), List.of(new AdminCall.Delete("empty"))),
                new Event(new Fault.Pause(List.of(2), 8), List.of())));

    assertThat(new Verdict(scenario, true).excesses(_ -> new Counts(), _ -> Counts.parse(count)))
        .hasSize(fails ? 1 : 0);
  }

  @Test
  void everyAcceptedDifferenceIsDocumented() throws IOException {
    String page = Files.readString(Suite.basedir().resolve("../../docs/differences.md"));
    for (AcceptedDifference difference : AcceptedDifference.values()) {
      assertThat(page).as("docs/differences.md").contains("\n| " + difference.row + " |");
    }
  }

  private static GroupSpec group(String name, Library library, Commits commits) {
    return new GroupSpec(
        name, library, 1, false, commits, Restarts.NEVER, false, false, false, false);
  }

  private static List<String> judge(List<String> kafka, List<String> millrace) {
    return new Verdict(SCENARIO, true)
            .excesses(
                run -> Counts.parse(kafka.get(run - 1)), run -> Counts.parse(millrace.get(run - 1)))
            .stream()
            .map(Verdict.Excess::toString)
            .toList();
  }
}

package io.millrace.benchmark.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.benchmark.load.LoadException;
import io.millrace.benchmark.load.Waits;
import io.millrace.benchmark.publish.Attempt.Status;
import io.millrace.benchmark.report.Measurement;
import io.millrace.benchmark.report.Metric;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class TurnsTest {
  private static final PublishedRow FLEET = PublishedRows.ALL.getFirst();
  private static final Instant LATER = Instant.now().plus(Duration.ofDays(1));
  private static final Duration HOUR = Duration.ofHours(1);

  private final List<String> turns = new ArrayList<>();
  private final Broker fast = new Broker("millrace", 9_000);
  private final Broker slow = new Broker("kafka", 900);

  @Test
  void brokersTakeTurnsAtARateThatAllCarry() {
    RowResult result = run(LATER, LATER, HOUR);

    assertThat(turns)
        .containsExactly(
            "millrace HIGHEST 0",
            "kafka HIGHEST 0",
            "kafka COMMON 500", // the search
            "millrace COMMON 500",
            "kafka COMMON 500",
            "millrace FULL 2000",
            "kafka HIGHEST 0",
            "millrace HIGHEST 0",
            "kafka COMMON 500",
            "millrace COMMON 500",
            "millrace FULL 2000");
    assertThat(result.cell("kafka", Step.HIGHEST, Metric.RECORDS_PER_SECOND)).isEqualTo("900");
    assertThat(result.cell("kafka", Step.FULL, Metric.P99_MS)).isEqualTo("falls behind");
    assertThat(result.counted("kafka", Step.COMMON)).hasSize(2);
  }

  @Test
  void aBusyMachineLowersTheRateThreeTimesAtMost() {
    slow.change = run -> run.with(Metric.CPU_PERCENT, 1e6);

    RowResult result = run(LATER, LATER, HOUR);

    assertThat(result.rate(Step.COMMON)).hasValue(250);
    assertThat(result.discarded())
        .map(ResultsPage::describe)
        .singleElement()
        .asString()
        .startsWith("kafka at 500/s: less than 0.4 cores were idle");
  }

  @Test
  void theRateFallsUntilTheLatencyIsFarFromABacklog() {
    slow.change =
        run -> run.value(Metric.RECORDS_PER_SECOND) > 10 ? run.with(Metric.P99_MS, 900) : run;

    RowResult result = run(LATER, LATER, HOUR);

    assertThat(result.rate(Step.COMMON)).hasValue(2_000.0 / 256);
    assertThat(result.discarded()).map(Attempt::note).containsOnly("its p99 exceeded 500 ms");
    assertThat(result.cell("kafka", Step.COMMON, Metric.P99_MS)).isEqualTo("5");
  }

  @Test
  void noisyRunsAreRecordedAndRepeatedUpToALimit() {
    slow.change = run -> run.withForeign(0.3);

    RowResult result = run(LATER, LATER, HOUR);

    assertThat(result.discarded())
        .hasSize(8)
        .allMatch(it -> it.note().equals("other work took 30 % of the machine"));
    assertThat(result.cell("kafka", Step.COMMON, Metric.P99_MS)).isEqualTo("noisy");
  }

  @Test
  void aFailureVoidsOnlyThatBrokersRuns() {
    slow.change =
        run -> {
          LoadException.require(turns.size() < 7, "a record is lost");
          return run;
        };

    RowResult result = run(LATER, LATER, HOUR);

    assertThat(result.cell("kafka", Step.COMMON, Metric.P99_MS)).isEqualTo("failed");
    assertThat(result.discarded()).map(Attempt::note).containsExactly("a record is lost");
    assertThat(result.counted("millrace", Step.COMMON)).hasSize(2);
    assertThat(slow.isFinished).isTrue();
    assertThat(List.of(fast.hasNodes, slow.hasNodes)).containsExactly(true, false);
  }

  @Test
  void aRunThatHangsIsInterrupted() {
    slow.change = _ -> Waits.await(new CompletableFuture<Measurement>(), "");

    RowResult result = run(LATER, LATER, Duration.ofMillis(1));

    assertThat(result.cell("kafka", Step.COMMON, Metric.P99_MS)).isEqualTo("timed out");
    assertThat(result.counted("millrace", Step.COMMON)).hasSize(2);
    assertThat(slow.hasNodes).isTrue();
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void aLateRowGetsOneRoundAndNoneAfterItsDeadline() {
    assertThat(run(Instant.EPOCH, LATER, HOUR).counted("kafka", Step.COMMON)).hasSize(1);
    assertThat(run(Instant.EPOCH, Instant.EPOCH, HOUR).attempts())
        .map(Attempt::status)
        .containsExactly(Status.TIMED_OUT, Status.TIMED_OUT);
  }

  @Test
  void aLateRowGetsAnotherRoundIfNoiseHasLeftAFigureWithoutARun() {
    fast.change = run -> run.withForeign(turns.size() < 2 ? 0.3 : 0);

    assertThat(run(Instant.EPOCH, LATER, HOUR).counted("millrace", Step.HIGHEST)).hasSize(1);
  }

  @Test
  void aRowGetsTheWarmUpOfTheRowsThatAreSkippedOnItsCluster() {
    PublishedRow second = PublishedRows.ALL.get(1);

    assertThat(PublishedRows.ALL).allMatch(it -> it.among(PublishedRows.ALL).equals(it));
    assertThat(second.among(List.of(second)).warmUpSeconds())
        .isEqualTo(FLEET.warmUpSeconds() + second.warmUpSeconds());
  }

  @Test
  void thePlannedRowsFitTheLimit() {
    assertThat(PublishedRows.ALL.stream().mapToLong(PublishedRow::seconds).sum())
        .isLessThan(Publisher.LIMIT.toSeconds());
  }

  private RowResult run(Instant planned, Instant deadline, Duration turn) {
    return new Turns(FLEET, List.of(fast, slow), new Turns.Limits(2, 0.1, planned, deadline, turn))
        .run();
  }

  private final class Broker implements Turns.Contestant {
    final String name;
    final double capacity;
    UnaryOperator<Measurement> change = UnaryOperator.identity();
    boolean isFinished;
    boolean hasNodes = true;

    Broker(String name, double capacity) {
      this.name = name;
      this.capacity = capacity;
    }

    @Override
    public String name() {
      return name;
    }

    @Override
    public void prepare() {}

    @Override
    public Measurement run(Step step, double rate) {
      turns.add(name + " " + step + " " + Math.round(rate));
      return change.apply(RatesTest.run(step == Step.HIGHEST ? 2 * capacity : rate, capacity));
    }

    @Override
    public double capacity() {
      return capacity;
    }

    @Override
    public void finish() {
      isFinished = true;
    }

    @Override
    public void discardNodes() {
      hasNodes = false;
    }
  }
}

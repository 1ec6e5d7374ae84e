package io.millrace.acceptance.parity;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.Suite;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// `-Pparity`: the seeds of `parity.seeds`, such as `7` or `1-50,77`, judged by counts and by time.
@Exclusive
@Tag("parity")
class ParitySeedsTest {
  /// The multiples of this number run on Kafka even if the verdict does not need that.
  private static final int SAMPLE = Integer.getInteger("parity.sample", 10);

  /// CI's slices compare only counts.
  private static final boolean TIMED =
      Boolean.parseBoolean(System.getProperty("parity.timed", "true"));

  private static final ExecutorService RUNNERS =
      Executors.newFixedThreadPool(
          Integer.getInteger("parity.parallel", Runtime.getRuntime().availableProcessors()));

  private static final Counts KAFKA = new Counts();
  private static final Counts MILLRACE = new Counts();

  @TestFactory
  List<DynamicTest> clientsFareNoWorseThanOnKafka() {
    return Suite.seeds("parity.seeds").mapToObj(ParitySeedsTest::submit).toList();
  }

  private static DynamicTest submit(long seed) {
    Future<?> result = RUNNERS.submit(() -> compare(seed));
    return dynamicTest(
        "seed " + seed,
        () -> {
          try {
            result.get();
          } catch (ExecutionException e) {
            throw e.getCause();
          }
        });
  }

  private static void compare(long seed) {
    var comparison = new Comparison(seed);
    try {
      comparison.requireParity(TIMED, seed % SAMPLE == 0);
    } finally {
      synchronized (KAFKA) {
        comparison.addFirstRunsTo(KAFKA, MILLRACE);
      }
    }
  }

  @AfterAll
  static void printTotals() {
    RUNNERS.shutdownNow();
    System.out.println("the seeds that ran on both, Kafka:    " + KAFKA.totals());
    System.out.println("the seeds that ran on both, Millrace: " + MILLRACE.totals());
  }
}

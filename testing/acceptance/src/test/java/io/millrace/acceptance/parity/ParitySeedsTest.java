package io.millrace.acceptance.parity;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// `-Pparity`: the seeds of `parity.seeds`, such as `7` or `1-100`, judged by counts and by time.
@Tag("parity")
class ParitySeedsTest {
  private static final Counts KAFKA = new Counts();
  private static final Counts MILLRACE = new Counts();

  @TestFactory
  Stream<DynamicTest> clientsFareNoWorseThanOnKafka() {
    String[] range = System.getProperty("parity.seeds", "1-10").split("-", 2);
    return LongStream.rangeClosed(Long.parseLong(range[0]), Long.parseLong(range[range.length - 1]))
        .mapToObj(seed -> dynamicTest("seed " + seed, () -> compare(seed)));
  }

  private static void compare(long seed) {
    var comparison = new Comparison(seed);
    try {
      comparison.requireParity(true);
    } finally {
      comparison.addFirstRunsTo(KAFKA, MILLRACE);
    }
  }

  @AfterAll
  static void printTotals() {
    System.out.println("all seeds on Kafka:    " + KAFKA.totals());
    System.out.println("all seeds on Millrace: " + MILLRACE.totals());
  }
}

package io.millrace.acceptance.year;

import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.millrace.acceptance.harness.Exclusive;
import io.millrace.acceptance.harness.OnlyMillrace;
import io.millrace.acceptance.harness.Suite;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/// `-Pyear`: the seeds of `year.seeds`, such as `7` or `1-10,17`, one at a time.
@Exclusive
@Tag("year")
@OnlyMillrace
class YearTest {
  /// For each operation, those that have not run after it in any seed.
  private static final Map<Operation, Set<Operation>> MISSING_PAIRS =
      new TreeMap<>(
          Stream.of(Operation.values())
              .collect(toMap(it -> it, _ -> EnumSet.allOf(Operation.class))));

  @TestFactory
  List<DynamicTest> theRunbooksLoseNothingInAnyOrder() {
    return Suite.seeds("year.seeds")
        .mapToObj(it -> dynamicTest("seed " + it, () -> run(it)))
        .toList();
  }

  private static void run(long seed) throws IOException {
    var year = new Year(seed);
    try {
      year.run();
    } finally {
      List<Operation> ran = year.operations;
      for (int i = 0; i < ran.size(); i++) {
        ran.subList(i + 1, ran.size()).forEach(MISSING_PAIRS.get(ran.get(i))::remove);
      }
    }
  }

  @AfterAll
  static void printMissingPairs() {
    MISSING_PAIRS.forEach((first, later) -> {
      if (!later.isEmpty()) {
        boolean all = later.size() == Operation.values().length;
        System.out.println("not run after " + first + ": " + (all ? "any operation" : later));
      }
    });
  }
}

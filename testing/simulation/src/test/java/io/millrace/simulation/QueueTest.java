package io.millrace.simulation;

import static io.millrace.simulation.SharedLoader.passed;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.simulation.explore.ScenarioMatrix;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Share groups under random faults.
class QueueTest {
  private static final String SCENARIO = "workloads=queue seconds=20";

  @Test
  void aRunFinishesJobsAndIsReproducible() {
    RunResult result = passed(1, SCENARIO);
    assertThat(result.figures().get("jobs")).isGreaterThan(50);
    assertThat(result.figures().get("dead letters")).isPositive();
    assertThat(passed(1, SCENARIO).trace()).isEqualTo(result.trace());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        """
        scenario nodes=3 seconds=8 faults=kill
        topic events partitions=4 cleanup.policy=compact min.cleanable.dirty.ratio=0 segment.ms=500 \
        remote.storage.enable=true local.retention.bytes=1
        step 0 at 1 east stop-client group=events-share-consumer for=4
        step 1 at 5.5 east kill node=1 other=2 for=1 detail=0
        """,
        """
        scenario nodes=1 seconds=9
        topic events partitions=4 retention.ms=2000 segment.ms=500
        step 0 at 3 east stop-client group=events-share-consumer for=5
        """,
        """
        scenario nodes=1 seconds=8
        topic events partitions=4
        step 0 at 2 east stop-client group=events-share-consumer for=3
        step 1 at 3 east delete-records offset=-1 partition=2 topic=events
        step 2 at 6 east trash/restore topic=events
        """,
        """
        scenario nodes=1 clusters=2 seconds=10
        topic events partitions=4
        step 0 at 2 west links/reverse link=east-west
        step 1 at 6 east links/reverse link=east-west
        """
      })
  void anOrderedGroupWorksBesideOtherFeatures(String program) {
    String clients =
        """
        client idempotent events
        client transactional events
        client share-consumer events ordered
        """;
    passed(
        1,
        "run seed=1 loops=1 round-trip-ms=2\n"
            + program.replaceFirst("step 0", clients + "step 0"));
  }

  static LongStream seeds() {
    return LongStream.rangeClosed(2, 7);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void invariantsHold(long seed) {
    passed(seed, new ScenarioMatrix(SCENARIO).of(seed).toString());
  }
}

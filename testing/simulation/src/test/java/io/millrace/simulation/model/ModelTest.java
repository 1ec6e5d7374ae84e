package io.millrace.simulation.model;

import static io.millrace.simulation.program.Step.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.admin.health.HealthReport;
import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.program.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

class ModelTest {
  private static final TopicPartition EVENTS = new TopicPartition("events", 1);

  private final Program program =
      Programs.parse(
          """
          scenario faults=restore-cluster topology=pair
          topic events partitions=4 retention.ms=15000
          client idempotent events
          step 0 at 2 east restore-cluster node=1 other=1 for=1 detail=0
          """);
  private long nanos;
  private final Model model = new Model(program, () -> nanos);

  @Test
  void aReadMayLagButNotSkipOrRepeatARecord() {
    SimpleRecord first = write();
    SimpleRecord second = write();
    model.checkSafety(view("east", first));
    assertThatThrownBy(() -> model.checkSafety(view("east", second)))
        .hasMessageEndingWith("is lost");
    assertThatThrownBy(() -> model.checkSafety(view("east", first, second, second)))
        .hasMessageEndingWith("is stored twice");
  }

  @Test
  void aLinkThatHasDisappearedIsAFailure() {
    assertThatThrownBy(() -> model.check(Map.of("east", view("east"), "west", view("west"))))
        .hasMessageContaining("no link east-west");
  }

  @Test
  void aRestoreExcusesOnlyTheWritesAfterItsStepAndBetweenRemainingHeartbeats() {
    List<RestoreWindow.Heartbeat> heartbeats = new ArrayList<>();
    for (int second = 1; second <= 9; second++) {
      write();
      heartbeats.add(new RestoreWindow.Heartbeat(nanos, nanos));
      if (second == 2) {
        model.operator.onFault(program.steps().getFirst());
      }
    }
    assertThat(model.waivedChecks())
        .anyMatch(it -> it.startsWith("the groups and final writes of events"));
    model.onHeartbeats("east", heartbeats, _ -> true);
    assertThat(excusedSeconds()).isEmpty();
    model.onHeartbeats("east", heartbeats, it -> !heartbeats.subList(4, 7).contains(it));
    assertThat(excusedSeconds()).containsExactly(5L, 6L, 7L);
    model.onHeartbeats("east", heartbeats, it -> it.sentNanos() >= 6 * SECOND);
    assertThat(excusedSeconds()).containsExactly(3L, 4L, 5L);
  }

  @Test
  void compactionExplainsOnlyASkipAfterTheKeyWasWrittenAgain() {
    checkSkipOfFirstRecord(4);
    assertThatThrownBy(() -> checkSkipOfFirstRecord(3)).hasMessageContaining("skipped");
  }

  /// The fourth record has the key of the first.
  private void checkSkipOfFirstRecord(int writesBeforeSkip) {
    Program compacted =
        Programs.parse(
            """
            scenario faults=none topology=single
            topic events partitions=4 cleanup.policy=compact
            client idempotent events
            client consumer events
            """);
    var run = new Model(compacted, () -> nanos++);
    List<SimpleRecord> records = new ArrayList<>();
    while (records.size() < 4) {
      Write write = run.clients.begin(compacted.clients().getFirst(), "east");
      records.add(run.clients.add(write, EVENTS.partition(), 0, null));
      run.clients.acknowledged(write);
      if (records.size() >= writesBeforeSkip) {
        run.clients.items.keySet().stream()
            .skip(1)
            .forEach(value -> run.clients.delivered(compacted.clients().getLast(), "east", value));
      }
    }
    GroupsSkipNothing.check(
        new FinalState(run, Map.of("east", view("east", records.toArray(SimpleRecord[]::new)))));
  }

  private Stream<Long> excusedSeconds() {
    return model.clients.writes.stream()
        .filter(model.restores::mayHaveDestroyed)
        .map(it -> it.beganNanos / SECOND);
  }

  private SimpleRecord write() {
    nanos += SECOND;
    Write write = model.clients.begin(program.clients().getFirst(), "east");
    model.clients.acknowledged(write);
    return model.clients.add(write, EVENTS.partition(), 0, null);
  }

  private static ClusterView view(String name, SimpleRecord... records) {
    var log = Utils.toList(MemoryRecords.withRecords(Compression.NONE, records).records());
    var health = new HealthReport(true, true, true, true, 0, 0, List.of(), List.of(), List.of());
    return new ClusterView(
        name,
        health,
        List.of(),
        Map.of(),
        Map.of(EVENTS, ClusterView.Contents.of(0, true, log)),
        Set.of(),
        Set.of());
  }
}

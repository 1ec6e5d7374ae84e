package io.millrace.simulation.model;

import static io.millrace.simulation.program.Step.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.simulation.generator.Programs;
import io.millrace.simulation.program.Program;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/// The rules that apply while clients run, and the commands that suspend them.
class ClientRulesTest {
  private static final TopicPartition FIRST = new TopicPartition("events", 0);
  private static final TopicPartition SECOND = new TopicPartition("events", 1);

  private final Program program =
      Programs.parse(
          """
          scenario nodes=3
          topic events partitions=4
          client transactional events crashing
          client consumer events classic-group
          step 0 at 1 east elect-leaders topic=events partition=0 type=unclean
          step 1 at 1 east delete-records topic=events partition=0 offset=10
          """);
  private final Model model = new Model(program, () -> 1);
  private final Explanations explanations = new Explanations(model, "east");
  private final ReadsAgree reads = model.reads("east");
  private final GroupsKeepCommits group = model.commits("east", program.clients().getLast());

  @Test
  void anOffsetChangesOnlyInThePartitionOfAnElectionThatWasNotRefused() {
    reads.onRead(FIRST, 0, record(FIRST, true));
    reads.onRead(SECOND, 0, record(SECOND, true));

    Attempt election = send(0);
    reads.onRead(FIRST, 0, record(FIRST, true));
    assertThatThrownBy(() -> reads.onRead(SECOND, 0, record(SECOND, true)))
        .hasMessageContaining("at offset 0");

    model.operator.refused(election);
    assertThatThrownBy(() -> reads.onRead(FIRST, 0, record(FIRST, true)))
        .hasMessageContaining("at offset 0");
  }

  @Test
  void anOpenTransactionIsNotVisible() {
    assertThatThrownBy(() -> reads.onRead(FIRST, 0, record(FIRST, false)))
        .hasMessageEndingWith("never committed");
  }

  @Test
  void aTrimExplainsASequenceErrorOnlyIfItCoversTheLastBatch() {
    assertThat(explanations.mayHaveLostProducer(FIRST, 9, 0)).isFalse();

    send(1);

    assertThat(explanations.mayHaveLostProducer(FIRST, 9, 0)).isTrue();
    assertThat(explanations.mayHaveLostProducer(FIRST, 10, 0)).isFalse();
    assertThat(explanations.mayHaveLostProducer(SECOND, 9, 0)).isFalse();
  }

  @Test
  void aNewOwnerFindsTheLastCommitOrAnUnansweredOne() {
    group.onCommitting(1, FIRST, 5);
    group.onCommitting(1, FIRST, 8);
    group.onResponse(1, FIRST, 8, true);

    assertThatThrownBy(() -> group.onFound(2, FIRST, 4, 8))
        .hasMessageContaining("found the offset 4");
    assertThatThrownBy(() -> group.onFound(2, FIRST, 9, 8))
        .hasMessageContaining("found the offset 9");
    group.onFound(2, FIRST, 5, 8);
    assertThat(group.committed(FIRST)).isEqualTo(5);
  }

  @Test
  void aPartitionHasOneOwnerInAGeneration() {
    group.onResponse(1, FIRST, 0, true);
    group.onAssigned("a", 2, FIRST);
    group.onAssigned("b", 3, FIRST);

    assertThatThrownBy(() -> group.onAssigned("b", 2, FIRST))
        .hasMessageEndingWith("in generation 2");
  }

  @Test
  void aBrokerShowsTheAcknowledgedValueOrAnUnansweredOne() {
    model.changes.onRequest("size", "1").run();
    model.changes.onRequest("size", "2");
    model.changes.onRequest("size", "3").run();

    assertThat(Stream.of("1", "2", "3", ChangesStay.NONE))
        .filteredOn(value -> model.changes.difference(Map.of("size", value)) == null)
        .containsExactly("2", "3");
  }

  private Attempt send(int step) {
    return model.operator.sent(program.steps().get(step), null);
  }

  private String record(TopicPartition partition, boolean commit) {
    Write write = model.clients.begin(program.clients().getFirst(), "east");
    if (commit) {
      model.clients.committing(write);
    }
    return Utils.utf8(model.clients.add(write, partition.partition(), 0, null).value());
  }
}

package io.millrace.simulation.client.application;

import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.group.GroupOffsets;
import io.millrace.simulation.client.transaction.Poll;
import io.millrace.simulation.model.ClientHistory;
import io.millrace.simulation.program.Program;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/// Reads one partition with `read_committed`, from the committed offset of the group of its name.
abstract class GroupReader extends Application {

  interface Processor {
    /// Processes the values, commits the offset, and then runs `done`.
    void process(List<String> values, long nextOffset, Runnable done);
  }

  private final TopicPartition input;

  GroupReader(Program.Client client, ClientSoftware software, Context context) {
    super(client, software, context);
    this.input = new TopicPartition(topic, client.kind().input());
  }

  final void consume(GroupOffsets group, Processor processor) {
    group.fetch(
        List.of(input.partition()),
        GroupOffsets.NOBODY,
        (error, offsets) -> {
          if (error == Errors.NONE) {
            poll(Math.max(0, offsets.getOrDefault(input.partition(), 0L)), processor);
          } else {
            restart();
          }
        });
  }

  private void poll(long offset, Processor processor) {
    int leader = cluster.leader(input);
    if (leader < 0) {
      restart();
      return;
    }
    var request =
        Requests.fetch(cluster, input, offset, 64 << 10, 200, IsolationLevel.READ_COMMITTED);
    cluster
        .at(leader, input)
        .fetch(
            request,
            data -> {
              var poll = new Poll(input, offset, data);
              if (poll.data().errorCode() == Errors.OFFSET_OUT_OF_RANGE.code()) {
                findStart(
                    leader,
                    input,
                    start -> pause(start < 0 ? this::restart : () -> poll(start, processor)));
                return;
              }
              if (poll.data().errorCode() != Errors.NONE.code() || !poll.isSound(name, true)) {
                restart();
                return;
              }
              List<String> values =
                  poll.committedRecords().stream().map(ClientHistory::valueOf).toList();
              values.forEach(value -> history.delivered(client, context.cluster(), value));
              Runnable next = () -> pause(() -> poll(poll.next(), processor));
              if (!values.isEmpty()) {
                processor.process(values, poll.next(), next);
              } else {
                next.run();
              }
            });
  }
}

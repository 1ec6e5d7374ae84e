package io.millrace.simulation.client.application;

import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.CoordinatorLink;
import io.millrace.simulation.client.group.GroupOffsets;
import io.millrace.simulation.client.transaction.TransactionalProducer;
import io.millrace.simulation.model.Write;
import io.millrace.simulation.program.Program;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;

/// Copies partition 0 to the output partition, with its offsets in the same transactions.
final class Copier extends GroupReader {
  Copier(Program.Client client, ClientSoftware software, Context context) {
    super(client, software, context);
  }

  @Override
  void run() {
    TransactionalProducer producer = newProducer();
    var group = new GroupOffsets(cluster, new CoordinatorLink(cluster, name), name, topic);
    producer.initialize(
        () -> consume(group, (values, next, done) -> copy(producer, group, values, next, done)));
  }

  private void copy(
      TransactionalProducer producer,
      GroupOffsets group,
      List<String> values,
      long nextOffset,
      Runnable done) {
    producer.begin();
    Write write = history.begin(client, context.cluster());
    int output = Program.SharedTopic.OUTPUT;
    SimpleRecord[] copies =
        values.stream().map(value -> newRecord(write, output, value)).toArray(SimpleRecord[]::new);
    producer.send(output, history.receipt(copies), copies);
    Runnable committed =
        () -> {
          history.acknowledged(write);
          done.run();
        };
    Consumer<Errors> commit =
        error -> {
          if (error == Errors.NONE) {
            producer.end(true, committed);
          } else {
            restart();
          }
        };
    producer.flush(written -> {
      if (written) {
        producer.commitOffsets(group, GroupOffsets.NOBODY, Map.of(0, nextOffset), commit);
      } else {
        restart();
      }
    });
  }
}

package io.millrace.simulation.client.application;

import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.transaction.TransactionalProducer;
import io.millrace.simulation.model.Write;
import io.millrace.simulation.program.Program;

/// Writes overlapping transactions to random partitions, and aborts one in five.
final class TransactionWriter extends Application {
  TransactionWriter(Program.Client client, ClientSoftware software, Context context) {
    super(client, software, context);
  }

  @Override
  void run() {
    TransactionalProducer producer = newProducer();
    producer.initialize(() -> write(producer));
  }

  private void write(TransactionalProducer producer) {
    if (stopping) {
      return;
    }
    producer.begin();
    Write write = history.begin(client, context.cluster());
    for (int i = cluster.random().nextInt(2, 4); i > 0; i--) {
      int partition = anyPartition();
      var record = newRecord(write, partition, null);
      producer.send(partition, history.receipt(record), record);
    }
    producer.flush(written -> {
      if (written) {
        history.stored(write);
        pause(() -> end(producer, write));
      } else {
        restart();
      }
    });
  }

  private void end(TransactionalProducer producer, Write write) {
    boolean commit = cluster.random().nextInt(5) > 0;
    if (!commit) {
      history.aborted(write);
    }
    producer.end(
        commit,
        () -> {
          if (commit) {
            history.acknowledged(write);
          }
          pause(() -> write(producer));
        });
  }
}

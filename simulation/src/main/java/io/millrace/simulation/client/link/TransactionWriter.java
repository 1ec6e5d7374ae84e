package io.millrace.simulation.client.link;

import io.millrace.simulation.audit.link.LinkLedger;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.transaction.TransactionalProducer;
import java.util.List;

/// Writes overlapping transactions to random partitions, and aborts one in five.
public final class TransactionWriter extends Application {

  public TransactionWriter(String name, ClientSoftware software, Context context) {
    super(name, software, context);
  }

  @Override
  void run() {
    TransactionalProducer producer = newProducer();
    producer.initialize(() -> write(producer));
  }

  private void write(TransactionalProducer producer) {
    if (stopping) {
      finish();
      return;
    }
    producer.begin();
    LinkLedger.Write write = ledger.begin(name, context.generation());
    for (int i = cluster.random().nextInt(2, 4); i > 0; i--) {
      producer.send(cluster.random().nextInt(OUTPUT), List.of(ledger.newRecord(write)));
    }
    producer.flush(written -> {
      if (written) {
        ledger.stored(write);
        pause(() -> end(producer, write));
      } else {
        restart();
      }
    });
  }

  private void end(TransactionalProducer producer, LinkLedger.Write write) {
    boolean commit = cluster.random().nextInt(5) > 0;
    if (!commit) {
      ledger.aborted(write);
    }
    producer.end(
        commit,
        () -> {
          if (commit) {
            ledger.acknowledged(write);
          }
          pause(() -> write(producer));
        });
  }
}

package io.millrace.simulation.client.application;

import io.millrace.simulation.audit.FencedWritesNothing;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.transaction.TransactionalProducer;
import io.millrace.simulation.model.Write;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Variant;

/// Writes overlapping transactions to random partitions, and aborts one in five.
final class TransactionWriter extends Application {
  /// The transactional id that the processes of a [Variant#CRASHING] client share.
  static final class Id {
    private FencedWritesNothing fencing;
    private int abandoned;

    Id(String name) {
      fencing = new FencedWritesNothing(name);
    }
  }

  private final Id id;

  TransactionWriter(Program.Client client, int index, Id id, Context context) {
    super(
        client,
        index,
        client.kind() == ClientKind.TRANSACTIONAL ? ClientSoftware.NEWEST : ClientSoftware.OLDER,
        context);
    this.id = id;
  }

  /// After a change of the id, only the coordinator can end the open transaction.
  @Override
  void leave(Runnable exit) {
    id.fencing = new FencedWritesNothing(name + "-" + ++id.abandoned);
    exit.run();
  }

  @Override
  public int abandonedIds() {
    return index == 0 ? id.abandoned : 0;
  }

  @Override
  void run() {
    boolean hasRival = client.variant() == Variant.CRASHING;
    var producer =
        new TransactionalProducer(
            process.software(), cluster, id.fencing, topic, hasRival ? this::crash : this::restart);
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
      } else if (client.variant() == Variant.CRASHING) {
        crash();
      } else {
        restart();
      }
    });
  }

  private void end(TransactionalProducer producer, Write write) {
    end(producer, write, cluster.random().nextInt(5) > 0, () -> pause(() -> write(producer)));
  }
}

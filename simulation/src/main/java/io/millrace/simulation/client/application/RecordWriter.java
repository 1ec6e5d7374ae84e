package io.millrace.simulation.client.application;

import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.producer.BatchWriter;
import io.millrace.simulation.model.Write;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import org.apache.kafka.common.record.internal.RecordBatch;

/// Writes single records to random partitions, with or without idempotence.
final class RecordWriter extends Application {
  RecordWriter(Program.Client client, Context context) {
    super(client, ClientSoftware.NEWEST, context);
  }

  @Override
  void run() {
    if (kind() == ClientKind.PLAIN) {
      begin(
          new BatchWriter.Identity(
              null, RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH));
    } else {
      BatchWriter.identify(cluster, this::begin);
    }
  }

  private void begin(BatchWriter.Identity identity) {
    write(new BatchWriter(cluster, process.clock(), topic, identity, () -> _ -> {}));
  }

  private void write(BatchWriter writer) {
    if (stopping) {
      return;
    }
    Write write = history.begin(client, context.cluster());
    int partition = anyPartition();
    writer.add(partition, newRecord(write, partition, null));
    writer.write(written -> {
      if (written) {
        history.stored(write, writer.lastOffset());
        history.acknowledged(write);
        pause(() -> write(writer));
      } else {
        restart();
      }
    });
  }
}

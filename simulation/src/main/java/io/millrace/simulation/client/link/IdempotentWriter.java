package io.millrace.simulation.client.link;

import io.millrace.simulation.audit.link.LinkLedger;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.producer.BatchWriter;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// Writes single records to random partitions.
public final class IdempotentWriter extends Application {

  public static final String NAME = "idempotent";

  public IdempotentWriter(Context context) {
    super(NAME, ClientSoftware.NEWEST, context);
  }

  @Override
  void run() {
    BatchWriter.identify(
        cluster,
        identity ->
            write(new BatchWriter(cluster, process.clock(), TOPIC, identity, () -> _ -> {})));
  }

  private void write(BatchWriter writer) {
    if (stopping) {
      finish();
      return;
    }
    LinkLedger.Write write = ledger.begin(name, context.generation());
    // A retry must have the same timestamp, as with real clients.
    writer.add(
        cluster.random().nextInt(OUTPUT),
        new SimpleRecord(process.clock().wallMs(), Utils.utf8(ledger.newRecord(write).toString())));
    writer.write(written -> {
      if (written) {
        ledger.stored(write);
        ledger.acknowledged(write);
        pause(() -> write(writer));
      } else {
        restart();
      }
    });
  }
}

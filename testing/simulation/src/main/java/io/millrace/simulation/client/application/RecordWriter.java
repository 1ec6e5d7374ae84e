package io.millrace.simulation.client.application;

import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.producer.BatchWriter;
import io.millrace.simulation.model.Write;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// Writes single records to random partitions, with or without idempotence.
final class RecordWriter extends Application {
  private record Key(int partition, String name) {}

  private final List<Key> deletable = new ArrayList<>();

  RecordWriter(Program.Client client, Context context) {
    super(client, 0, ClientSoftware.NEWEST, context);
  }

  @Override
  void run() {
    if (kind() == ClientKind.PLAIN) {
      begin(BatchWriter.Identity.NONE);
    } else {
      BatchWriter.identify(cluster, this::begin);
    }
  }

  private void begin(BatchWriter.Identity identity) {
    write(new BatchWriter(cluster, topic, identity, () -> _ -> {}));
  }

  private void write(BatchWriter writer) {
    if (stopping) {
      return;
    }
    Write write = history.begin(client, context.cluster());
    Optional<Key> created = addRecord(writer, write);
    writer.write(written -> {
      if (written) {
        history.stored(write);
        history.acknowledged(write);
        created.ifPresent(deletable::add);
        pause(() -> write(writer));
      } else {
        restart();
      }
    });
  }

  /// @return a new key that a later write may delete
  private Optional<Key> addRecord(BatchWriter writer, Write write) {
    if (!deletable.isEmpty() && cluster.random().nextInt(5) == 0) {
      Key key = deletable.remove(cluster.random().nextInt(deletable.size()));
      SimpleRecord tombstone = history.delete(write, process.clock().wallMs(), key.name);
      writer.add(key.partition, history.receipt(tombstone), tombstone);
      return Optional.empty();
    }
    int partition = anyPartition();
    SimpleRecord record = newRecord(write, partition, null);
    writer.add(partition, history.receipt(record), record);
    // Share consumers identify records by their values alone.
    return kind() == ClientKind.DELETER
            && record.key().equals(record.value())
            && partition != ClientKind.SHARE_CONSUMER.input()
        ? Optional.of(new Key(partition, Utils.utf8(record.key())))
        : Optional.empty();
  }
}

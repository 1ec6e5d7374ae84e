package io.millrace.simulation.client.application;

import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.producer.BatchWriter;
import io.millrace.simulation.client.producer.ProducerClient;
import io.millrace.simulation.model.Write;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Variant;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// Writes batches to all partitions, without waiting for acknowledgements.
final class PipelinedWriter extends Application {
  private @Nullable ProducerClient producer;

  PipelinedWriter(Program.Client client, int index, Context context) {
    super(client, index, ClientSoftware.NEWEST, context);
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
    Variant variant = client.variant();
    var begun =
        new ProducerClient(
            cluster, topic, identity, variant.acks(), variant.retries(), this::restart);
    producer = begun;
    write(begun);
  }

  private void write(ProducerClient out) {
    int partition = cluster.random().nextInt(out.partitions());
    if (!out.hasRoom(partition)) {
      if (mayHaveRewound(new TopicPartition(topic, partition))) {
        restart();
        return;
      }
    } else if (!stopping) {
      add(out, partition);
    }
    out.drain();
    if (!isIdle()) {
      pause(() -> write(out));
    }
  }

  private void add(ProducerClient out, int partition) {
    Write write = history.begin(client, context.cluster());
    boolean compressed = cluster.random().nextInt(8) == 0;
    List<SimpleRecord> records = new ArrayList<>();
    for (int ageMs = cluster.random().nextInt(5); ageMs >= 0; ageMs--) {
      records.add(
          history.add(write, partition, process.clock().wallMs() - (compressed ? ageMs : 0), null));
    }
    BatchWriter.Receipt placement = history.receipt(records.toArray(SimpleRecord[]::new));
    var receipt =
        new BatchWriter.Receipt() {
          @Override
          public void onSent(int broker) {
            placement.onSent(broker);
            history.sent(write);
          }

          @Override
          public void onNeedlessFailure() {
            history.failedNeedlessly(write);
          }

          @Override
          public void onLeaderAck(int broker, Uuid topicId, long baseOffset) {
            placement.onStored(topicId, baseOffset);
            history.acknowledgedByLeader(write, broker);
          }

          @Override
          public void onStored(Uuid topicId, long baseOffset) {
            placement.onStored(topicId, baseOffset);
            history.stored(write);
            history.acknowledged(write);
            for (int i = 0; i < records.size() && baseOffset >= 0; i++) {
              reads.onAcknowledged(
                  new TopicPartition(topic, partition),
                  baseOffset + i,
                  Utils.utf8(records.get(i).value()));
            }
          }
        };
    out.send(partition, receipt, records, compressed);
  }

  @Override
  void onExit() {
    producer = null;
  }

  @Override
  public boolean isIdle() {
    return stopping && (producer == null || producer.isIdle());
  }

  @Override
  public String toString() {
    return cluster.name() + ": " + producer;
  }
}

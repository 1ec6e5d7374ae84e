package io.millrace.simulation.client.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.FencedWritesNothing;
import io.millrace.simulation.client.ClientProcess;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.Requests;
import io.millrace.simulation.client.producer.BatchWriter;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;

/// Writes transactions of one record to one partition, aborts every other one, and reads them with
/// `read_committed`. The reader refreshes its metadata only after an error.
public final class SteadyTransactions {
  /// The default of Kafka's producer, so that no client timeout hides a broker's.
  private static final int REQUEST_TIMEOUT_MS = 30_000;

  private final ClientProcess process;
  private final String id;
  private final TopicPartition partition;

  private final TransactionalProducer producer;
  private final ClusterClient reader;
  private long lastAckNanos;
  private long longestPauseNanos;
  private int ended;
  private long consumed;

  public SteadyTransactions(
      World machine,
      List<String> bootstrap,
      ClientSoftware software,
      String id,
      TopicPartition partition) {
    this.process = new ClientProcess(machine, software);
    this.id = id;
    this.partition = partition;

    var loop = process.loops().getFirst();
    var cluster = new ClusterClient(process, loop, id, bootstrap, REQUEST_TIMEOUT_MS);
    producer =
        new TransactionalProducer(
            software, cluster, new FencedWritesNothing(id), partition.topic(), this::fail);
    reader = new ClusterClient(process, loop, id, bootstrap);
    loop.execute(
        () -> cluster.awaitTopic(partition.topic(), () -> producer.initialize(this::write)));
    loop.execute(() -> read(0));
  }

  /// Sets `transaction.timeout.ms`, before the world runs.
  public SteadyTransactions timeoutMs(int ms) {
    producer.timeoutMs(ms);
    return this;
  }

  /// The longest time without an acknowledged write or transaction end since the last call.
  public long takeLongestPauseNanos() {
    onAcknowledged();
    long longest = longestPauseNanos;
    longestPauseNanos = 0;
    return longest;
  }

  public long consumed() {
    return consumed;
  }

  public long committed() {
    return (ended + 1) / 2;
  }

  private void write() {
    onAcknowledged();
    producer.begin();
    var record = new SimpleRecord(process.clock().wallMs(), Utils.utf8(id), Utils.utf8("" + ended));
    producer.send(partition.partition(), BatchWriter.Receipt.NONE, record);
    producer.flush(written -> {
      if (!written) {
        fail();
      }
      onAcknowledged();
      producer.end(
          ended % 2 == 0,
          () -> {
            ended++;
            write();
          },
          this::fail);
    });
  }

  private void read(long offset) {
    Runnable retry =
        () -> reader.refresh(List.of(partition.topic()), _ -> reader.later(() -> read(offset)));
    int leader = reader.leader(partition);
    if (leader < 0) {
      retry.run();
      return;
    }
    var request =
        Requests.fetch(reader, partition, offset, 16 << 10, 200, IsolationLevel.READ_COMMITTED);
    reader
        .at(leader, partition)
        .fetch(
            request,
            data -> {
              if (data.errorCode() != Errors.NONE.code()) {
                retry.run();
                return;
              }
              var poll = new Poll(partition, offset, data);
              for (Record record : poll.committedRecords()) {
                if (record.hasKey() && Utils.utf8(record.key()).equals(id)) {
                  assertThat(Utils.utf8(record.value())).isEqualTo("" + 2 * consumed++);
                }
              }
              read(poll.next());
            });
  }

  private void onAcknowledged() {
    long now = process.clock().nanos();
    longestPauseNanos = Math.max(longestPauseNanos, now - lastAckNanos);
    lastAckNanos = now;
  }

  private void fail() {
    throw new AssertionError("failed: " + this);
  }

  @Override
  public String toString() {
    return producer.toString();
  }
}

package io.millrace.simulation.client.transaction;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.transaction.FencedWritesNothing;
import io.millrace.simulation.audit.transaction.TransactionLedger;
import io.millrace.simulation.audit.transaction.Transferred;
import io.millrace.simulation.client.ClientProcess;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.ClusterClient;
import java.util.List;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;

/// Writes transactions of one record to one partition, aborts every other one, and reads them with
/// `read_committed`. The reader refreshes its metadata only after an error.
public final class SteadyTransactions {
  /// The default of Kafka's producer, so that no client timeout hides a broker's.
  private static final int REQUEST_TIMEOUT_MS = 30_000;

  private final ClientProcess process;
  private final String id;
  private final TopicPartition partition;
  private final TransactionLedger ledger;
  private final TransactionalProducer producer;
  private final IsolatedFetch fetch;
  private long lastAckNanos;
  private long longestPauseNanos;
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
    this.ledger = new TransactionLedger(id);
    var loop = process.loops().getFirst();
    var cluster = new ClusterClient(process, loop, id, bootstrap, REQUEST_TIMEOUT_MS);
    var owner =
        new TransactionalProducer.Owner(ledger, new FencedWritesNothing(id), () -> {}, this::fail);
    producer = new TransactionalProducer(process, cluster, id, partition.topic(), owner);
    fetch =
        new IsolatedFetch(
            new ClusterClient(process, loop, id, bootstrap),
            IsolationLevel.READ_COMMITTED,
            () -> false);
    loop.execute(
        () -> cluster.awaitTopic(partition.topic(), () -> producer.initialize(this::write)));
    loop.execute(() -> read(0));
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
    return ledger.committed();
  }

  private void write() {
    onAcknowledged();
    int number = producer.begin();
    producer.send(partition.partition(), List.of(new Transferred(id, number, 0)));
    producer.flush(written -> {
      if (!written) {
        fail();
      }
      onAcknowledged();
      producer.end(number % 2 == 0, this::write);
    });
  }

  private void read(long offset) {
    fetch.poll(
        partition,
        offset,
        poll -> {
          if (poll == null) {
            read(offset);
            return;
          }
          for (Poll.Read one : poll.committed()) {
            if (one.record().producer().equals(id)) {
              ledger.read(partition, one.offset(), one.record());
              consumed++;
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

package io.millrace.simulation.client.producer;

import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.EveryRequestAnswered;
import io.millrace.simulation.audit.transaction.TransactionLedger;
import io.millrace.simulation.audit.transaction.Transferred;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.SimulatedClient;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An idempotent producer without transactions, beside others that have them. Each of its batches
/// is judged as a transaction that is committed with its acknowledgement.
public final class PlainProducer implements SimulatedClient {

  private static final int PAUSE_NANOS = 150_000_000;

  private final ClusterClient cluster;
  private final EventLoop loop;
  private final Clock clock;
  private final String topic;
  private final TransactionLedger ledger;
  private @Nullable BatchWriter writer;
  private int number;
  private boolean stopped;
  private boolean idle;

  public PlainProducer(
      World world, List<String> bootstrap, String name, String topic, TransactionLedger ledger) {
    this.loop = world.loops().getFirst();
    this.clock = world.clock();
    this.cluster = new ClusterClient(world, loop, name, bootstrap);
    this.topic = topic;
    this.ledger = ledger;
  }

  @Override
  public void start() {
    loop.execute(() -> cluster.awaitTopic(topic, () -> BatchWriter.identify(cluster, this::begin)));
  }

  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public boolean isIdle() {
    return idle;
  }

  @Override
  public long requests() {
    return writer == null ? 0 : writer.requests();
  }

  @Override
  public String toString() {
    return String.format(
        "%s: %s, batch %d, last answer: %s",
        cluster.name(), idle ? "idle" : "busy", number, writer);
  }

  private void begin(BatchWriter.Identity identity) {
    BatchWriter begun = new BatchWriter(cluster, clock, topic, identity, () -> _ -> {});
    writer = begun;
    next(begun);
  }

  private void next(BatchWriter out) {
    if (stopped) {
      idle = true;
      return;
    }
    number = ledger.begin();
    List<Transferred> records = new ArrayList<>();
    for (int n = 1 + cluster.random().nextInt(3); n > 0; n--) {
      records.add(new Transferred(cluster.name(), number, records.size()));
    }
    records.forEach(ledger::sent);
    ledger.committing(number);
    out.add(cluster.random().nextInt(cluster.partitions(topic)), records);
    out.write(written -> {
      if (!written) {
        throw EveryRequestAnswered.refused(cluster.name(), this);
      }
      ledger.ended(number, true);
      loop.schedule(cluster.random().nextInt(PAUSE_NANOS), () -> next(out));
    });
  }
}

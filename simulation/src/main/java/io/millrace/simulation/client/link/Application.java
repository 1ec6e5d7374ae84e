package io.millrace.simulation.client.link;

import io.millrace.runtime.World;
import io.millrace.simulation.audit.link.LinkLedger;
import io.millrace.simulation.audit.transaction.FencedWritesNothing;
import io.millrace.simulation.audit.transaction.TransactionLedger;
import io.millrace.simulation.client.ClientProcess;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.transaction.TransactionalProducer;
import java.util.List;

/// A client of one cluster that repeats a step, and restarts after a fatal error.
public abstract class Application {

  public static final String TOPIC = "orders";

  /// Producers write to all partitions below this one, which gets the copies of partition 0.
  public static final int OUTPUT = 3;

  private static final long MAX_PAUSE_NANOS = 120_000_000;

  /// @param generation as in [LinkLedger#begin]
  public record Context(World machine, List<String> bootstrap, LinkLedger ledger, int generation) {}

  public final String name;
  final Context context;
  final LinkLedger ledger;
  ClientProcess process;
  ClusterClient cluster;
  boolean stopping;
  private boolean finished;
  private int starts;

  Application(String name, ClientSoftware software, Context context) {
    this.name = name;
    this.context = context;
    this.ledger = context.ledger();
    this.process = new ClientProcess(context.machine(), software);
    this.cluster = connect();
  }

  private ClusterClient connect() {
    return new ClusterClient(
        process,
        process.loops().getFirst(),
        name + "-" + context.generation() + "-" + starts++,
        context.bootstrap());
  }

  abstract void run();

  public final void start() {
    pause(() -> cluster.awaitTopic(TOPIC, this::run));
  }

  /// Producers end after their current write, and consumers at the end of their partition.
  public final void stop() {
    stopping = true;
  }

  public final void kill() {
    context.machine().loops().getFirst().execute(this::finish);
  }

  public final boolean isFinished() {
    return finished;
  }

  final void finish() {
    finished = true;
    process.kill();
  }

  final void restart() {
    process.kill();
    process = new ClientProcess(context.machine(), process.software());
    cluster = connect();
    process.loops().getFirst().schedule(3 * MAX_PAUSE_NANOS, this::start);
  }

  final void pause(Runnable then) {
    cluster.loop().schedule(cluster.random().nextLong(MAX_PAUSE_NANOS), then);
  }

  final TransactionalProducer newProducer() {
    return new TransactionalProducer(
        process,
        cluster,
        name,
        TOPIC,
        new TransactionalProducer.Owner(
            new TransactionLedger(name), new FencedWritesNothing(name), () -> {}, this::restart));
  }

  @Override
  public String toString() {
    return name;
  }
}

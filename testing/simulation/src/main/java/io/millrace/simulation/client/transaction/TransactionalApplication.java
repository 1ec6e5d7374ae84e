package io.millrace.simulation.client.transaction;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.transaction.FencedWritesNothing;
import io.millrace.simulation.audit.transaction.TransactionLedger;
import io.millrace.simulation.client.ClientProcess;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.SimulatedClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/// An application that writes in transactions, in one process at a time as it is meant to be. But
/// its process dies in the middle of something, with requests on their way, or freezes. Another one
/// takes its place under the same transactional id, and the frozen one wakes up beside it.
///
/// Now and then the id is left behind, too: then nobody but the coordinator ends what was left
/// open.
final class TransactionalApplication implements SimulatedClient {

  private static final long SECOND = 1_000_000_000L;

  /// One in so many requests is a process's last for a while, or for good.
  private static final int MISHAPS = 50;

  /// One in so many deaths leaves the transactional id behind.
  private static final int DESERTIONS = 20;

  /// Groups take a member's partitions away before, and its transaction may still be open after.
  private static final long LONGEST_FREEZE_NANOS = 7 * SECOND;

  /// What a process runs.
  interface Program {

    /// The producer has its id.
    void begin();

    /// Whether nothing is left to do, once the application is stopped.
    boolean isDone();
  }

  /// Makes the program of one process.
  interface Code {
    Program load(ClusterClient cluster, TransactionalProducer producer, BooleanSupplier stopped);
  }

  private record Running(ClientProcess process, Program program, TransactionalProducer producer) {}

  private final World machine;
  private final EventLoop loop;
  private final List<String> bootstrap;
  private final String name;
  private final String topic;
  private final ClientSoftware software;
  private final TransactionLedger ledger;
  private final Code code;
  private final RandomGenerator random;

  /// Living processes, the one that is meant to be the only one at the end.
  private final List<Running> running = new ArrayList<>();

  private String transactionalId;
  private FencedWritesNothing fencing;
  private boolean launching;
  private boolean stopped;
  private long requests;
  private int deserted;

  /// @param name also its first transactional id
  /// @param topic that it writes to
  TransactionalApplication(
      World machine,
      List<String> bootstrap,
      String name,
      String topic,
      TransactionLedger ledger,
      Code code) {
    this.machine = machine;
    this.loop = machine.loops().getFirst();
    this.bootstrap = bootstrap;
    this.name = name;
    this.topic = topic;
    this.ledger = ledger;
    this.code = code;
    this.random = machine.entropy().stream("application " + name);
    this.software = random.nextBoolean() ? ClientSoftware.NEWEST : ClientSoftware.OLDER;
    this.transactionalId = name;
    this.fencing = new FencedWritesNothing(name);
  }

  @Override
  public void start() {
    loop.execute(this::launch);
  }

  /// Its processes live on from now on, and come to an end with what they do.
  @Override
  public void stop() {
    stopped = true;
  }

  @Override
  public boolean isIdle() {
    return stopped && !launching && running.stream().allMatch(one -> one.program().isDone());
  }

  long committed() {
    return ledger.committed();
  }

  /// Transactions whose ids were left behind in the middle.
  int deserted() {
    return deserted;
  }

  /// Without what its programs read.
  @Override
  public long requests() {
    return requests;
  }

  @Override
  public String toString() {
    return name + (launching ? " is about to start, " : " runs ") + running;
  }

  private void launch() {
    launching = false;
    ClientProcess process = new ClientProcess(machine, software);
    ClusterClient cluster = new ClusterClient(process, process.loops().getFirst(), name, bootstrap);
    TransactionalProducer producer =
        new TransactionalProducer(
            process,
            cluster,
            transactionalId,
            topic,
            new TransactionalProducer.Owner(
                ledger, fencing, () -> onRequest(process), () -> loop.execute(() -> end(process))));
    Program program = code.load(cluster, producer, () -> stopped);
    running.add(new Running(process, program, producer));
    cluster.awaitTopic(topic, () -> producer.initialize(program::begin));
  }

  private void launchLater(long nanos) {
    launching = true;
    loop.schedule(nanos, this::launch);
  }

  private void onRequest(ClientProcess process) {
    requests++;
    if (random.nextInt(MISHAPS) == 0) {
      loop.execute(() -> mishap(process));
    }
  }

  private boolean isLast(ClientProcess process) {
    return !launching && !running.isEmpty() && running.getLast().process().equals(process);
  }

  private void mishap(ClientProcess process) {
    if (stopped || !isLast(process)) {
      return;
    }
    if (random.nextInt(3) > 0) {
      if (running.size() == 1 && random.nextInt(DESERTIONS) == 0) {
        deserted++;
        transactionalId = name + "-" + deserted;
        fencing = new FencedWritesNothing(transactionalId);
      }
      end(process);
    } else {
      process.freeze(SECOND / 10 + random.nextLong(LONGEST_FREEZE_NANOS));
      if (random.nextBoolean()) {
        launchLater(random.nextLong(SECOND));
      }
    }
  }

  /// The process is dead, or of no use any more.
  private void end(ClientProcess process) {
    boolean last = isLast(process);
    process.kill();
    running.removeIf(one -> one.process().equals(process));
    if (last) {
      launchLater(random.nextLong(SECOND));
    }
  }
}

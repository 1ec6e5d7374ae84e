package io.millrace.simulation.client.application;

import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.client.ClientProcess;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.ExpectedErrors;
import io.millrace.simulation.client.transaction.TransactionalProducer;
import io.millrace.simulation.model.ClientHistory;
import io.millrace.simulation.model.Explanations;
import io.millrace.simulation.model.Model;
import io.millrace.simulation.model.ReadsAgree;
import io.millrace.simulation.model.Write;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.program.Variant;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// One process of a client, which repeats a step. It restarts after a fatal error or a timeout.
public abstract class Application {
  private static final long TIMEOUT_NANOS = 8 * SECOND;

  /// @param maxPauseNanos between two steps
  public record Context(
      World machine, String cluster, List<String> bootstrap, Model model, long maxPauseNanos) {
    Explanations explanations() {
      return new Explanations(model, cluster);
    }
  }

  final Program.Client client;
  final int index;
  final String name;
  final String topic;
  final Context context;
  final ClientHistory history;
  final ReadsAgree reads;
  ClientProcess process;
  ClusterClient cluster;
  boolean stopping;

  /// Whether the cluster has last reported that the client should run there.
  boolean owner;

  private long startNanos;
  private boolean healed;
  private boolean running;
  private int starts;
  private long steps;
  private int suspensions;

  /// @param index among the processes of the client
  Application(Program.Client client, int index, ClientSoftware software, Context context) {
    this.client = client;
    this.index = index;
    this.reads = context.model().reads(context.cluster());
    this.name = client.name();
    this.topic = context.model().program.topology().localName(context.cluster(), client.topic());
    this.context = context;
    this.history = context.model().clients;
    this.process = new ClientProcess(context.machine(), software);
    this.cluster = connect();
  }

  /// All processes of a client.
  public static List<Application> of(Program.Client client, Context context) {
    var id = new TransactionWriter.Id(client.name());
    return IntStream.range(0, client.variant().processes(client.kind()))
        .mapToObj(index ->
            switch (client.kind()) {
              case PLAIN, IDEMPOTENT, DELETER ->
                  client.variant() == Variant.SIMPLE
                      ? new RecordWriter(client, context)
                      : new PipelinedWriter(client, index, context);
              case TRANSACTIONAL, OLD_TRANSACTIONAL ->
                  new TransactionWriter(client, index, id, context);
              case COPIER -> new Copier(client, index, context);
              case CONSUMER, REGIONAL_CONSUMER -> new PlainConsumer(client, index, context);
              case PATTERN_CONSUMER -> new PatternConsumer(client, context);
              case GUEST -> new Guest(client, context);
              case SHARE_CONSUMER -> new ShareReader(client, context);
            })
        .toList();
  }

  /// New connections of the current process.
  final ClusterClient connect() {
    String id =
        client.variant() == Variant.LIMITED
            ? name
            : name + (index > 0 ? index : "") + "-" + context.cluster() + "-" + starts++;
    return new ClusterClient(process, process.loops().getFirst(), id, context.bootstrap())
        .expecting(new Explained(context.explanations(), topic, startNanos));
  }

  private record Explained(Explanations explanations, String topic, long startNanos)
      implements ExpectedErrors {
    @Override
    public boolean allowsSequenceError(TopicPartition partition, long lastOffset) {
      return explanations.mayHaveLostProducer(partition, lastOffset, startNanos);
    }

    @Override
    public boolean allowsRefusal(Errors error) {
      return explanations.mayRefuse(topic, error);
    }

    @Override
    public boolean allowsResetTransactions() {
      return explanations.mayHaveResetTransactions(topic);
    }
  }

  abstract void run();

  /// The process has ended.
  void onExit() {}

  /// Gives up the process's identity, and then exits.
  void leave(Runnable exit) {
    exit.run();
  }

  /// Whether it has been stopped, and waits for no acknowledgement that it must get.
  public boolean isIdle() {
    return true;
  }

  public int abandonedIds() {
    return 0;
  }

  public final ClientKind kind() {
    return client.kind();
  }

  /// Starts or kills the process, unless it is in that state. A slow one is never killed.
  public final void setRunning(boolean wanted) {
    owner = wanted;
    if (running != wanted && (wanted || client.variant() != Variant.SLOW)) {
      running = wanted;
      context.machine().loops().getFirst().execute(this::restart);
    }
  }

  /// Lets the process freeze, crash and leave until [#heal], if its variant says so.
  public final void disturb() {
    if (client.variant() == Variant.CRASHING || client.variant().hasMembers()) {
      RandomGenerator random =
          context.machine().entropy().stream("mishaps " + name + index + context.cluster());
      context.machine().loops().getFirst().execute(() -> disturbLater(random));
    }
  }

  private void disturbLater(RandomGenerator random) {
    long meanNanos = client.variant().hasMembers() ? 10 * SECOND : 3 * SECOND;
    context
        .machine()
        .loops()
        .getFirst()
        .schedule(
            random.nextLong(2 * meanNanos),
            () -> {
              if (!healed) {
                switch (random.nextInt(4)) {
                  case 0 -> leave(this::crash);
                  // Groups remove a member sooner, and its transaction may still be open.
                  case 1 -> process.freeze(random.nextLong(7 * SECOND));
                  default -> crash();
                }
                disturbLater(random);
              }
            });
  }

  public final void heal() {
    healed = true;
  }

  /// Kills the process for a few seconds.
  final void crash() {
    process.kill();
    suspend(cluster.random().nextLong(SECOND / 2, 3 * SECOND));
  }

  /// Kills the process, and keeps it down for this time.
  public final void suspend(long nanos) {
    EventLoop loop = context.machine().loops().getFirst();
    loop.execute(() -> {
      suspensions++;
      restart();
      loop.schedule(
          nanos,
          () -> {
            suspensions--;
            restart();
          });
    });
  }

  public final boolean is(String clientName, String clusterName) {
    return name.equals(clientName) && context.cluster().equals(clusterName);
  }

  /// A producer ends after its current write.
  public final void stop() {
    stopping = true;
  }

  /// Kills the process for good.
  public final void kill() {
    stop();
    context.machine().loops().getFirst().execute(this::restart);
  }

  final void restart() {
    process.kill();
    onExit();
    if (running && !stopping && suspensions == 0) {
      startNanos = context.model().nanos.getAsLong();
      process = new ClientProcess(context.machine(), process.software());
      cluster = connect();
      cluster
          .loop()
          .schedule(
              client.variant() == Variant.SIMPLE ? 3 * context.maxPauseNanos() : 0,
              () -> {
                pause(() -> cluster.awaitTopic(topic, this::run));
                watch(steps);
              });
    }
  }

  private void watch(long stepsBefore) {
    cluster
        .loop()
        .schedule(
            TIMEOUT_NANOS + context.maxPauseNanos(),
            () -> {
              if (steps == stepsBefore) {
                restart();
              } else {
                watch(steps);
              }
            });
  }

  /// Whether this process may know leader epochs and offsets that the cluster no longer has.
  final boolean mayHaveRewound(TopicPartition partition) {
    return context.explanations().mayHaveRewound(partition, startNanos);
  }

  /// Postpones the timeout.
  final void onProgress() {
    steps++;
  }

  final void pause(Runnable then) {
    onProgress();
    cluster.loop().schedule(cluster.random().nextLong(context.maxPauseNanos()), then);
  }

  /// Any partition except the copier's output.
  final int anyPartition() {
    // Like metadata.max.age.ms, without its requests in runs that add no partitions.
    if (context.explanations().mayHaveGrown(client.topic()) && cluster.random().nextInt(8) == 0) {
      cluster.refresh(List.of(topic), _ -> {});
    }
    int partition = cluster.random().nextInt(cluster.partitions(topic) - 1);
    return partition < Program.SharedTopic.OUTPUT ? partition : partition + 1;
  }

  final SimpleRecord newRecord(Write write, int partition, @Nullable String input) {
    return history.add(write, partition, process.clock().wallMs(), input);
  }

  /// Ends a transaction, and records its outcome.
  final void end(TransactionalProducer producer, Write write, boolean commit, Runnable then) {
    if (commit) {
      history.committing(write);
    } else {
      history.aborted(write);
    }
    producer.end(
        commit,
        () -> {
          if (commit) {
            history.acknowledged(write);
          }
          then.run();
        },
        () -> {
          // After a restore or a switch, the refusal may concern another transaction.
          if (!cluster.expected().allowsResetTransactions()) {
            history.aborted(write);
          }
        });
  }

  /// @param then gets the log start offset, or -1 after an error
  final void findStart(int leader, TopicPartition partition, LongConsumer then) {
    cluster
        .at(leader, partition)
        .offset(
            cluster.leaderEpoch(partition),
            ListOffsetsRequest.EARLIEST_TIMESTAMP,
            IsolationLevel.READ_COMMITTED,
            found -> then.accept(found.offset()));
  }
}

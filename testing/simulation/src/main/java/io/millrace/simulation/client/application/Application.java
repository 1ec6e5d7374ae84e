package io.millrace.simulation.client.application;

import static io.millrace.simulation.program.Step.SECOND;

import io.millrace.runtime.EventLoop;
import io.millrace.runtime.World;
import io.millrace.simulation.audit.transaction.FencedWritesNothing;
import io.millrace.simulation.audit.transaction.TransactionLedger;
import io.millrace.simulation.client.ClientProcess;
import io.millrace.simulation.client.ClientSoftware;
import io.millrace.simulation.client.ClusterClient;
import io.millrace.simulation.client.ExpectedErrors;
import io.millrace.simulation.client.transaction.TransactionalProducer;
import io.millrace.simulation.model.ClientHistory;
import io.millrace.simulation.model.Explanations;
import io.millrace.simulation.model.Model;
import io.millrace.simulation.model.Write;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import java.util.List;
import java.util.function.LongConsumer;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/// A client of one cluster that repeats a step. It restarts after a fatal error or a timeout.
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
  final String name;
  final String topic;
  final Context context;
  final ClientHistory history;
  ClientProcess process;
  ClusterClient cluster;
  boolean stopping;
  private boolean running;
  private int starts;
  private long steps;
  private int suspensions;

  Application(Program.Client client, ClientSoftware software, Context context) {
    this.client = client;
    this.name = client.name();
    this.topic = context.model().program.topology().localName(context.cluster(), client.topic());
    this.context = context;
    this.history = context.model().clients;
    this.process = new ClientProcess(context.machine(), software);
    this.cluster = connect();
  }

  public static Application of(Program.Client client, Context context) {
    return switch (client.kind()) {
      case PLAIN, IDEMPOTENT, DELETER -> new RecordWriter(client, context);
      case TRANSACTIONAL -> new TransactionWriter(client, ClientSoftware.NEWEST, context);
      case OLD_TRANSACTIONAL -> new TransactionWriter(client, ClientSoftware.OLDER, context);
      case COPIER ->
          new Copier(
              client,
              context.machine().entropy().stream(client.name()).nextInt(3) == 0
                  ? ClientSoftware.OLDER
                  : ClientSoftware.NEWEST,
              context);
      case CONSUMER, REGIONAL_CONSUMER -> new PlainConsumer(client, context);
      case PATTERN_CONSUMER -> new PatternConsumer(client, context);
      case GUEST -> new Guest(client, context);
      case SHARE_CONSUMER -> new ShareReader(client, context);
    };
  }

  private ClusterClient connect() {
    return new ClusterClient(
            process,
            process.loops().getFirst(),
            name + "-" + context.cluster() + "-" + starts++,
            context.bootstrap())
        .expecting(new Explained(context.explanations(), topic, context.explanations().nanos()));
  }

  private record Explained(Explanations explanations, String topic, long startNanos)
      implements ExpectedErrors {
    @Override
    public boolean allowsSequenceError(TopicPartition partition, long lastOffset) {
      return explanations.mayHaveLostProducer(partition, lastOffset, startNanos);
    }

    @Override
    public boolean allowsRefusal() {
      return explanations.mayRefuse(topic);
    }
  }

  abstract void run();

  public final ClientKind kind() {
    return client.kind();
  }

  /// Starts or kills the process, unless it is in that state.
  public final void setRunning(boolean wanted) {
    if (running != wanted) {
      running = wanted;
      context.machine().loops().getFirst().execute(this::restart);
    }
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

  final void restart() {
    process.kill();
    if (running && !stopping && suspensions == 0) {
      process = new ClientProcess(context.machine(), process.software());
      cluster = connect();
      cluster
          .loop()
          .schedule(
              3 * context.maxPauseNanos(),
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

  final void pause(Runnable then) {
    steps++;
    cluster.loop().schedule(cluster.random().nextLong(context.maxPauseNanos()), then);
  }

  /// Any partition except the copier's output.
  final int anyPartition() {
    int partition = cluster.random().nextInt(cluster.partitions(topic) - 1);
    return partition < Program.SharedTopic.OUTPUT ? partition : partition + 1;
  }

  final SimpleRecord newRecord(Write write, int partition, @Nullable String input) {
    return history.add(write, partition, process.clock().wallMs(), input);
  }

  final TransactionalProducer newProducer() {
    return new TransactionalProducer(
        process,
        cluster,
        name,
        topic,
        new TransactionalProducer.Owner(
            new TransactionLedger(name), new FencedWritesNothing(name), () -> {}, this::restart));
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

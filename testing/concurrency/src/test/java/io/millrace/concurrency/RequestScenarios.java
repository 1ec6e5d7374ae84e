package io.millrace.concurrency;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.broker.ProducerIds;
import io.millrace.metadata.controller.ControllerChannel;
import io.millrace.metadata.controller.ControllerReply;
import io.millrace.network.request.gate.ConnectionGate;
import io.millrace.network.request.memory.MemoryShare;
import io.millrace.replication.partition.ReadRequest.Isolation;
import io.millrace.replication.session.FetchContext;
import io.millrace.replication.session.FetchParams;
import io.millrace.replication.session.FetchSession;
import io.millrace.replication.session.FetchSessions;
import io.millrace.replication.session.PartitionData;
import io.millrace.replication.session.PartitionKey;
import io.millrace.runtime.Application;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.budget.Budget;
import java.net.InetAddress;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.kafka.common.message.AllocateProducerIdsResponseData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.protocol.Errors;

/// State that the requests of all event loops share.
public final class RequestScenarios {
  private RequestScenarios() {}

  @Explores(MemoryShare.class)
  public static void everyRequestGetsItsMemoryAndReturnsIt() {
    Threads threads = new Threads();
    MemoryShare share = new MemoryShare(10);
    AtomicInteger served = new AtomicInteger();
    Consumer<MemoryShare.Claim> serve =
        claim -> {
          assertThat(share.used()).isEqualTo(6);
          served.incrementAndGet();
          share.release(claim);
        };
    Runnable request =
        () -> {
          var claim = new MemoryShare.Claim(serve);
          if (share.take(claim, 6, 6)) {
            serve.accept(claim);
          }
        };
    threads.run(request, request, request);
    assertThat(served).hasValue(3);
    assertThat(share.used()).isZero();
  }

  @Explores(ProducerIds.class)
  public static void producerIdsAreUniqueAcrossBlocks() {
    Threads threads = new Threads();
    AtomicLong nextBlock = new AtomicLong();
    ControllerChannel controller =
        (_, _, _, onReply) ->
            onReply.accept(
                new ControllerReply.Answered(
                    new AllocateProducerIdsResponseData()
                        .setProducerIdStart(nextBlock.getAndAdd(2))
                        .setProducerIdLen(2)));
    ProducerIds ids = new ProducerIds(threads.newLoop(), controller, 1, () -> 1);
    threads.run(ids::prefetch);
    List<Long> given = new CopyOnWriteArrayList<>();
    Runnable take = () -> given.addAll(List.of(ids.next(), ids.next(), ids.next()));
    threads.run(take, take);
    assertThat(given).filteredOn(id -> id >= 0).hasSizeGreaterThan(1).doesNotHaveDuplicates();
  }

  @Explores(ConnectionGate.class)
  public static void theGateCountsEveryConnection() {
    record Connection(ListenerName listener, InetAddress peer, EventLoop loop)
        implements ConnectionGate.Arrival {
      @Override
      public void hear(ConnectionGate.Verdict verdict) {
        throw new AssertionError("a connection has waited without a limit");
      }
    }
    Threads threads = new Threads();
    ConnectionGate gate = new ConnectionGate(threads, 11, 1);
    var connection =
        new Connection(new ListenerName("A"), InetAddress.getLoopbackAddress(), threads.newLoop());
    gate.arrive(connection);
    threads.run(
        () -> gate.arrive(connection),
        () -> gate.arrive(connection),
        () -> gate.left(connection, true));
    assertThat(gate.open()).isEqualTo(2);
  }

  @Explores(FetchSessions.class)
  public static void fetchSessionsStayWithinTheirSlots() {
    Threads threads = new Threads();
    FetchSessions sessions = twoSlots(threads);
    Runnable open = () -> fetch(sessions, new Fetch(0, 0));
    threads.run(open, open, open);
    assertThat(sessions.size()).isEqualTo(2);
  }

  @Explores(FetchSession.class)
  public static void oneFetchWinsASessionEpoch() {
    Threads threads = new Threads();
    FetchSessions sessions = twoSlots(threads);
    int id = fetch(sessions, new Fetch(0, 0)).sessionId();
    List<Errors> outcomes = new CopyOnWriteArrayList<>();
    Runnable fetch = () -> outcomes.add(fetch(sessions, new Fetch(id, 1)).error());
    threads.run(fetch, fetch);
    assertThat(outcomes).containsExactlyInAnyOrder(Errors.NONE, Errors.INVALID_FETCH_SESSION_EPOCH);
  }

  private static FetchSessions twoSlots(Threads threads) {
    var limits = new FetchSessions.Limits(2, new Budget("sessions", Budget.BYTES, 1 << 20), 1);
    return new FetchSessions(threads, threads.newLoop(), limits, new Random(1));
  }

  private static FetchContext fetch(FetchSessions sessions, Fetch request) {
    FetchContext connection = new FetchContext(sessions, () -> Application.UNKNOWN);
    connection.open(request, 0);
    connection.release();
    return connection;
  }

  /// A consumer's request for one partition.
  private record Fetch(
      int sessionId,
      int sessionEpoch,
      int replicaId,
      Isolation isolation,
      boolean usesTopicIds,
      boolean leaderOnly,
      boolean offersPipelining,
      long authorizationVersion,
      boolean needsRefresh,
      boolean hasPartitions)
      implements FetchParams {

    Fetch(int sessionId, int epoch) {
      this(sessionId, epoch, -1, Isolation.HIGH_WATERMARK, true, true, false, 0, false, true);
    }

    @Override
    public void visitPartitions(Visitor visitor) {
      visitor.onPartition(new PartitionKey(), new PartitionData());
    }
  }
}

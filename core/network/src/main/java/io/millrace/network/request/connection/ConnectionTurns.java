package io.millrace.network.request.connection;

import io.millrace.network.request.message.ApiDescriptor;
import io.millrace.runtime.Clock;
import io.millrace.runtime.Connection;
import io.millrace.runtime.scheduling.LoopScheduler;
import io.millrace.runtime.scheduling.WorkClass;
import org.apache.kafka.common.protocol.ApiKeys;

/// One connection's use of its [LoopScheduler]. Confined to its loop.
///
/// On a busy loop a request waits in the receive buffer for its turn. Records that are too large to
/// keep there are appended on credit instead: the connection is not read again until a turn has
/// paid for them. So the backlog of an overloaded node stays in the kernel and with the producers.
final class ConnectionTurns {

  private static final int MAX_QUEUED_PRODUCE_BYTES = 32 * 1024;
  private static final long MAX_DEBT_NANOS = 500_000;

  private final LoopContext context;
  private final Connection transport;
  private final ClientAccount account;
  private final LoopScheduler scheduler;
  private final Clock clock;
  private final LoopScheduler.Task turn;
  private WorkClass workClass = WorkClass.METADATA;
  private boolean inTurn;
  private boolean onCredit;
  private long debtNanos;

  /// The start of the work that is not recorded yet.
  private long sinceNanos;

  private long receivedNanos;

  /// The buffered bytes that arrived after [#receivedNanos], while the connection waited.
  private int laterBytes;

  /// Their mean time of arrival.
  private long laterNanos;

  /// Buffered at the end of the last receive step.
  private int leftBytes;

  /// @param onTurn follows [#awaitTurn]
  ConnectionTurns(
      LoopContext context, Connection transport, ClientAccount account, Runnable onTurn) {
    this.context = context;
    this.transport = transport;
    this.account = account;
    this.scheduler = context.loop().scheduler();
    this.clock = context.node().clock();
    this.turn = new LoopScheduler.Task(() -> runTurn(onTurn));
  }

  /// @return false if the step is a turn for requests that were received earlier
  boolean beginReceive(int bufferedBytes) {
    sinceNanos = clock.nanos();
    // The time of a queued request counts from its arrival.
    if (!inTurn) {
      receivedNanos = sinceNanos;
      laterBytes = 0;
    } else if (bufferedBytes > leftBytes) {
      int arrived = bufferedBytes - leftBytes;
      double earlierShare = (double) laterBytes / (laterBytes + arrived);
      laterNanos = sinceNanos - (long) (earlierShare * (double) (sinceNanos - laterNanos));
      laterBytes += arrived;
    }
    return !inTurn;
  }

  /// When the buffered requests were read.
  long receivedNanos() {
    return receivedNanos;
  }

  /// When the work on the current request began, or that on the last one ended.
  long startedNanos() {
    return sinceNanos;
  }

  /// Whether the next request may run now. If not, the connection must [#awaitTurn].
  ///
  /// @param bufferedBytes of this request and those behind it
  /// @param memoryShort whether the loop should keep no further records in receive buffers
  boolean tryStart(ApiKeys api, int bufferedBytes, boolean memoryShort) {
    workClass = account.isNode() ? WorkClass.CLUSTER : ApiDescriptor.of(api).workClass();
    onCredit = !scheduler.mayRun(workClass);
    return !onCredit || (api == ApiKeys.PRODUCE && (memoryShort || hasCredit(bufferedBytes)));
  }

  private boolean hasCredit(int bufferedBytes) {
    return bufferedBytes > MAX_QUEUED_PRODUCE_BYTES && debtNanos < MAX_DEBT_NANOS && !inTurn;
  }

  void onHandlerReturned() {
    flushIfLarge();
    long nowNanos = clock.nanos();
    long nanos = nowNanos - sinceNanos;
    sinceNanos = nowNanos;
    record(nanos);
    if (onCredit) {
      debtNanos += nanos;
    }
  }

  /// Sending is most of the cost of a large response, so it is part of the recorded time.
  private void flushIfLarge() {
    if (workClass != WorkClass.CLUSTER && transport.queuedBytes() > Connection.COPIED_BYTES) {
      transport.flush();
    }
  }

  private void record(long nanos) {
    scheduler.record(nanos);
    account.usage().onLoopTime(nanos);
  }

  /// @return whether the connection must [#awaitTurn], to pay for requests that ran on credit
  boolean endReceive(int bufferedBytes) {
    leftBytes = bufferedBytes;
    if (leftBytes <= laterBytes) {
      receivedNanos = leftBytes > 0 ? laterNanos : sinceNanos;
      laterBytes = 0;
    }
    return debtNanos > 0;
  }

  void awaitTurn() {
    scheduler.submit(turn, workClass, account.application());
  }

  private void runTurn(Runnable onTurn) {
    long paidNanos = debtNanos;
    debtNanos = 0;
    inTurn = true;
    onTurn.run();
    inTurn = false;
    scheduler.record(paidNanos);
  }

  /// Wraps a step, so that it waits for its turn if the loop is busy. Calls during that wait are
  /// merged, and the step may run after the connection has closed.
  Runnable scheduled(Runnable step) {
    Runnable timed =
        () -> {
          long startNanos = clock.nanos();
          step.run();
          flushIfLarge();
          record(clock.nanos() - startNanos);
        };
    var task = new LoopScheduler.Task(() -> context.step(timed));
    return () -> {
      if (scheduler.mayRun(workClass)) {
        timed.run();
      } else {
        scheduler.submit(task, workClass, account.application());
      }
    };
  }

  void close() {
    scheduler.cancel(turn);
  }
}

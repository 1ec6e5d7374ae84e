package io.millrace.network.request.connection;

import io.millrace.network.request.traffic.ApplicationTable;
import io.millrace.network.request.traffic.ClientWarnings;
import io.millrace.network.request.traffic.ConnectionCounts;
import io.millrace.network.request.traffic.LoopTraffic;
import io.millrace.network.request.traffic.RequestCounters;
import io.millrace.network.request.wire.WireReader;
import io.millrace.runtime.Clock;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.Mailbox;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/// What the request path keeps for each event loop: the mailbox through which other loops reach its
/// connections, and the connections that have answers to flush at the end of the current step.
public final class LoopContext {

  /// One sync can complete the requests of thousands of connections. Beyond this number, their
  /// sends go through the scheduler.
  private static final int UNSCHEDULED_FLUSHES = 32;

  /// Sends a connection's encoded responses.
  interface Flusher {
    /// @param inTurn whether it waits for its application's turn if the loop is busy
    void flush(boolean inTurn);
  }

  private final EventLoop loop;
  private final NodeContext node;
  private final Clock clock;
  private final LoopTraffic traffic = new LoopTraffic();
  private final ClientWarnings warnings = new ClientWarnings();
  private final Mailbox mailbox;
  private final ArrayList<Flusher> unflushed = new ArrayList<>();
  private final ConnectionCounts counts = new ConnectionCounts();
  private final ApplicationTable applications = new ApplicationTable();
  private final Set<Runnable> metadataWaits = new LinkedHashSet<>();
  private final LoopMemory memory;
  private final WireReader reader = new WireReader();
  private boolean inStep;
  private boolean flushPosted;
  private final Runnable onFlushPosted = () -> flushPosted = false;

  LoopContext(EventLoop loop, NodeContext node, int loops) {
    this.loop = loop;
    this.node = node;
    this.clock = node.clock();
    this.memory = new LoopMemory(loop, node.shares(), loops);
    this.mailbox = new Mailbox(loop, this::flushAll);
  }

  public EventLoop loop() {
    return loop;
  }

  /// [Clock#nanos].
  public long nanos() {
    return clock.nanos();
  }

  /// Where other loops leave what concerns this one.
  public Mailbox mailbox() {
    return mailbox;
  }

  /// Runs a step on the loop: at once if the caller is there.
  void onLoop(Runnable step) {
    if (loop.inLoop()) {
      step.run();
    } else {
      mailbox.post(step);
    }
  }

  NodeContext node() {
    return node;
  }

  /// Warns of a client, unless there were many such lines within this second. On the loop.
  void warn(Logger log, String format, @Nullable Object... arguments) {
    warnings.warn(log, clock.nanos(), format, arguments);
  }

  /// On the loop only.
  public LoopTraffic traffic() {
    return traffic;
  }

  RequestCounters counters() {
    return node.counters();
  }

  /// The totals by listener. On the loop only.
  public ConnectionCounts counts() {
    return counts;
  }

  /// On the loop only.
  public ApplicationTable applications() {
    return applications;
  }

  /// The steps that run after each metadata image.
  Set<Runnable> metadataWaits() {
    return metadataWaits;
  }

  LoopMemory memory() {
    return memory;
  }

  /// Direct memory that connections hold for small unfinished requests and unread answers. On the
  /// loop.
  public long heldBytes() {
    return memory.held();
  }

  WireReader reader() {
    return reader;
  }

  /// Runs a step of this loop that may answer requests (a timer), then flushes what it answered.
  public void step(Runnable work) {
    enter();
    try {
      work.run();
    } finally {
      leave();
    }
  }

  /// Answers that become ready from now on are flushed by [#leave].
  void enter() {
    inStep = true;
  }

  void leave() {
    inStep = false;
    flushAll();
  }

  void flushLater(Flusher connection) {
    unflushed.add(connection);
    if (!inStep && !flushPosted && !mailbox.isDelivering()) {
      // Somebody else's step on this loop answered: the batch of this message flushes.
      flushPosted = true;
      mailbox.post(onFlushPosted);
    }
  }

  private void flushAll() {
    // Flushing may unblock a connection's next requests, whose answers are flushed here too.
    for (int i = 0; i < unflushed.size(); i++) {
      unflushed.get(i).flush(i >= UNSCHEDULED_FLUSHES);
    }
    unflushed.clear();
    if (traffic.hasAnswers()) {
      traffic.endStep(clock.nanos());
    }
  }
}

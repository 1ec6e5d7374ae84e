package io.millrace.virtual;

import io.millrace.runtime.FaultHandler;
import io.millrace.runtime.Invariant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The one queue of a world's events, by virtual time and then in the order they were made.
final class Scheduler {

  /// The other jobs of a node wait with the one that waits. Production has workers for them: after
  /// this long they would be missed.
  private static final long MOST_WAIT_NANOS = 50_000_000;

  /// So often one job lets the world go on: a job that syncs one log after the other would keep the
  /// node's others for ever.
  private static final int MOST_WAITS = 2;

  /// So much longer than its device needs a job may wait for another one.
  private static final long MOST_DELAY_NANOS = 20_000_000;

  private final EventHeap events = new EventHeap();
  private final Trace trace = new Trace();
  private final FaultHandler faults;
  private long eventNanos;
  private long elapsedNanos;
  private long sequence;
  private @Nullable VirtualLoop current;

  /// Looks at the world after each event, and changes nothing.
  private Runnable afterEvent = () -> {};

  private @Nullable VirtualNode lastOwner;

  /// Whether the running job holds nothing that others need while it waits for a device.
  private boolean lettingGo;

  /// How often the running job has waited.
  private int waits;

  /// When the innermost of the jobs that wait now goes on; they end in the order of a stack.
  private long nextReturnNanos = Long.MAX_VALUE;

  /// What an event threw while a job waited: it has to pass the job's own code.
  private @Nullable Throwable thrownMeanwhile;

  /// See [VirtualWorld#setLoopUtilization].
  double loopUtilization;

  /// See [VirtualWorld#observeDisks].
  final List<DiskObserver> diskObservers = new ArrayList<>();

  /// The process whose step or job is running.
  @Nullable VirtualNode process;

  Scheduler(FaultHandler faults) {
    this.faults = faults;
  }

  Trace trace() {
    return trace;
  }

  /// Virtual nanoseconds since the world began: the running event's time and what its blocking
  /// calls have taken since.
  long now() {
    return eventNanos + elapsedNanos;
  }

  /// When the running event began.
  long eventNanos() {
    return eventNanos;
  }

  /// The running step's blocking call takes that long.
  void elapse(long nanos) {
    elapsedNanos += nanos;
  }

  /// The loop whose step is running, if any.
  @Nullable VirtualLoop current() {
    return current;
  }

  /// Makes an event. It vanishes with its owner, and waits while its owner is paused.
  ///
  /// @param owner the process that it belongs to; null for the machines' kernels and the cables
  Event at(long nanos, @Nullable VirtualNode owner, String what, Runnable action) {
    Event event = new Event(this, Math.max(nanos, now()), sequence++, owner, what, action);
    events.add(event);
    return event;
  }

  /// Makes an event of a message from the running step to a loop of its process.
  ///
  /// Other steps see what this one changes since it began, however long its device takes. They also
  /// see that the message is posted, and post none of their own. So the message may not be late by
  /// all that time.
  void message(VirtualNode owner, String what, Runnable action) {
    long at = Math.min(now(), eventNanos + MOST_WAIT_NANOS);
    events.add(new Event(this, at, sequence++, owner, what, action));
  }

  /// Makes an event that does not wait for the blocking calls of the running one.
  void beside(VirtualNode owner, String what, Runnable action) {
    events.add(new Event(this, eventNanos, sequence++, owner, what, action));
  }

  /// Runs the next event; false when there is none.
  boolean step() {
    Event event = events.poll();
    if (event == null) {
      return false;
    }
    VirtualNode owner = event.owner;
    if (owner != null && !owner.alive()) {
      return true;
    }
    long runsAt = owner == null ? event.atNanos : owner.runsAt(event.atNanos);
    if (runsAt > event.atNanos) {
      event.atNanos = runsAt;
      events.add(event);
      return true;
    }
    eventNanos = Math.max(eventNanos, event.atNanos);
    elapsedNanos = 0;
    event.action.run();
    elapsedNanos = 0;
    Throwable thrown = thrownMeanwhile;
    if (thrown != null) {
      thrownMeanwhile = null;
      throw Scheduler.<RuntimeException>unchecked(thrown);
    }
    lastOwner = owner;
    afterEvent.run();
    return true;
  }

  @SuppressWarnings("unchecked")
  private static <T extends Throwable> T unchecked(Throwable thrown) throws T {
    throw (T) thrown;
  }

  @Nullable VirtualNode lastOwner() {
    return lastOwner;
  }

  /// Has something done after each event from now on.

  void afterEvent(Runnable look) {
    afterEvent = look;
  }

  /// The running job holds no guard from now on, or does again: see [#isLetGo].
  void letGo(boolean now) {
    lettingGo = now && current == null;
  }

  /// Whether the world may go on while the running job waits until [#now].
  ///
  /// A job waits on the one stack of the world, below the events that happen meanwhile. So it goes
  /// on after every job that began to wait later. Who would keep another one for too long does not
  /// let the world go on.
  boolean isLetGo() {
    return lettingGo
        && waits < MOST_WAITS
        && elapsedNanos <= MOST_WAIT_NANOS
        && (nextReturnNanos == Long.MAX_VALUE || now() <= nextReturnNanos + MOST_DELAY_NANOS);
  }

  /// The running job waits until [#now]: whatever is due before happens first.
  ///
  /// @throws NodeCrashed when the run is over
  void waitForDevice() {
    long until = now();
    long outer = nextReturnNanos;
    int waited = waits + 1;
    @Nullable VirtualNode waiting = process;
    process = null;
    nextReturnNanos = until;
    lettingGo = false;
    try {
      while (nextNanos() <= until) {
        step();
      }
    } catch (Throwable thrown) {
      thrownMeanwhile = thrown;
      throw new NodeCrashed("the world");
    } finally {
      nextReturnNanos = outer;
      waits = waited;
      process = waiting;
      current = null;
      lettingGo = true;
      eventNanos = Math.max(eventNanos, until);
      elapsedNanos = 0;
    }
  }

  /// Whether a loop's step is running, and no other step or job waits below it on the stack.
  boolean canStall() {
    return current != null && nextReturnNanos == Long.MAX_VALUE;
  }

  /// Suspends the running step, while all other loops continue.
  ///
  /// @throws NodeCrashed if its process ends meanwhile
  void stall(long nanos) {
    Invariant.check(canStall(), "no step can stall now");
    VirtualLoop loop = Invariant.present(current, "running loop");
    current = null;
    try {
      long until = now() + nanos;
      while (until > now()) {
        elapse(until - now());
        waitForDevice();
        until = loop.node().runsAt(now());
      }
    } finally {
      current = loop;
      lettingGo = false;
    }
    if (!loop.node().alive()) {
      throw new NodeCrashed(loop.node().name());
    }
  }

  /// How many events of a process are waiting to happen.
  int pending(VirtualNode owner) {
    return events.count(event -> owner.equals(event.owner));
  }

  /// When the next event is due, or [Long#MAX_VALUE].
  long nextNanos() {
    Event event = events.peek();
    return event == null ? Long.MAX_VALUE : event.atNanos;
  }

  /// Lets time pass up to `nanos`, before which nothing is due.
  void advanceTo(long nanos) {
    eventNanos = Math.max(eventNanos, nanos);
  }

  /// Runs one step of a process. A crash in its middle ends it silently; anything else that it
  /// throws is a fault.
  void run(VirtualNode node, @Nullable VirtualLoop loop, String where, String what, Runnable step) {
    trace.add(eventNanos, where, what, 0);
    @Nullable VirtualLoop before = current;
    @Nullable VirtualNode outer = process;
    boolean letGo = lettingGo;
    process = node;
    current = loop;
    lettingGo = false;
    waits = 0;
    try {
      step.run();
    } catch (NodeCrashed crash) {
      // Its state is gone already; nothing of the step may go on.
    } catch (Throwable fault) {
      if (node.alive()) {
        faults.onFault(where, fault);
      }
    } finally {
      process = outer;
      current = before;
      lettingGo = letGo;
    }
  }

  /// Something that will happen.
  static final class Event {
    private final Scheduler scheduler;
    private final long order;
    private final @Nullable VirtualNode owner;
    final String what;
    private final Runnable action;
    private long atNanos;

    /// Its place in the heap, negative when it is not in there; the heap's own.
    int place = -1;

    private Event(
        Scheduler scheduler,
        long atNanos,
        long order,
        @Nullable VirtualNode owner,
        String what,
        Runnable action) {
      this.scheduler = scheduler;
      this.atNanos = atNanos;
      this.order = order;
      this.owner = owner;
      this.what = what;
      this.action = action;
    }

    /// It will not happen, unless it has.
    void cancel() {
      scheduler.events.remove(this);
    }

    boolean isBefore(Event other) {
      return atNanos != other.atNanos ? atNanos < other.atNanos : order < other.order;
    }
  }
}

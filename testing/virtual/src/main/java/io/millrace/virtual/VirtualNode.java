package io.millrace.virtual;

import io.millrace.runtime.Clock;
import io.millrace.runtime.Entropy;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.MemoryLimits;
import io.millrace.runtime.Network;
import io.millrace.runtime.ObjectStore;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budgets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One incarnation of a process on a virtual machine, as the [World] of the code that runs in it.
public final class VirtualNode implements World {

  private final Budgets budgets = new Budgets(MemoryLimits.USUAL.heapBytes());
  private final Machine machine;
  private final int number;
  private final Scheduler scheduler;
  private final VirtualEntropy entropy;
  private final List<EventLoop> loops;
  private final Map<String, EventLoop> serviceLoops = new HashMap<>();
  private final Workers workers;
  private final NodeNetwork network;
  private @Nullable Function<VirtualNode, ObjectStore> stores;
  private boolean alive = true;
  private long pausedUntil;
  private long starvedSince;
  private long runNanos;
  private long periodNanos;
  private long messageNanos;
  private long byteNanos;

  VirtualNode(Machine machine, int number, int loopCount) {
    this.machine = machine;
    this.number = number;
    this.scheduler = machine.scheduler();
    this.entropy = new VirtualEntropy(Seeds.derive(machine.seed(), "incarnation " + number));
    List<EventLoop> made = new ArrayList<>();
    for (int i = 0; i < loopCount; i++) {
      made.add(loop("loop-" + i));
    }
    this.loops = List.copyOf(made);
    this.workers = new VirtualWorkers(this, scheduler, entropy.stream("workers"));
    this.network = new NodeNetwork(this, machine.cables());
  }

  private VirtualLoop loop(String name) {
    return new VirtualLoop(this, scheduler, name, entropy.stream("loop " + name));
  }

  /// The machine's name, which is its host name too.
  public String name() {
    return machine.name();
  }

  /// The name with the incarnation's number, as the trace has it.
  public String incarnation() {
    return machine.name() + "#" + number;
  }

  /// False once it was killed or lost its power.
  public boolean alive() {
    return alive;
  }

  @Override
  public Clock clock() {
    return machine.clock();
  }

  @Override
  public Budgets budgets() {
    return budgets;
  }

  @Override
  public Entropy entropy() {
    return entropy;
  }

  @Override
  public VirtualDisk disk() {
    return machine.disk();
  }

  @Override
  public Network network() {
    return network;
  }

  @Override
  public List<EventLoop> loops() {
    return loops;
  }

  @Override
  public EventLoop serviceLoop(String name) {
    return serviceLoops.computeIfAbsent(name, this::loop);
  }

  boolean isConnectionOrServiceLoop(EventLoop loop) {
    return loops.contains(loop) || loop.equals(serviceLoops.get(loop.name()));
  }

  @Override
  public EventLoop dedicatedLoop(String name) {
    return loop(name);
  }

  @Override
  public Workers workers() {
    return workers;
  }

  @Override
  public Optional<ObjectStore> objectStore() {
    return Optional.ofNullable(stores).map(connect -> connect.apply(this));
  }

  VirtualNode reaching(@Nullable Function<VirtualNode, ObjectStore> objectStores) {
    stores = objectStores;
    return this;
  }

  /// Ends the process as `kill -9` does. Its machine closes its sockets and keeps the page cache.
  public void kill() {
    if (end("kill")) {
      machine.processEnded();
      network.processEnded();
    }
  }

  /// Cuts the machine's power. Peers hear nothing; the disk loses what was not synced, or parts of
  /// it.
  public void powerOff() {
    if (end("power off")) {
      machine.poweredOff();
      network.poweredOff();
    }
  }

  private boolean end(String how) {
    if (!alive) {
      return false;
    }
    alive = false;
    scheduler.trace().add(scheduler.now(), incarnation(), how, 0);
    return true;
  }

  /// Freezes the process for that long, as SIGSTOP or a long collection do: its machine still takes
  /// connections and bytes for it.
  public void pause(long nanos) {
    scheduler.trace().add(scheduler.now(), incarnation(), "pause", nanos);
    pausedUntil = Math.max(pausedUntil, scheduler.now() + nanos);
  }

  /// Gives each connection loop a step that takes this long. The other threads continue.
  public void occupyLoops(long nanos) {
    loops.forEach(loop -> occupy(loop, nanos));
  }

  /// Gives one loop a step that takes this long.
  public void occupy(EventLoop loop, long nanos) {
    loop.execute(() -> scheduler.elapse(nanos));
  }

  /// Moves the machine's wall clock.
  public void jumpClock(long ms) {
    machine.clock().jump(ms);
  }

  /// Lets the machine's clocks run that much faster than the world's time, in millionths; slower,
  /// if negative.
  public void driftClock(long ppm) {
    machine.clock().drift(ppm);
  }

  /// What the process holds now. Takes no time and leaves no trace.
  public Holdings holdings() {
    return new Holdings(disk().held(), scheduler.pending(this), network.peers());
  }

  /// Gives the process a share of a core from now on: it runs for so long at the beginning of each
  /// period, and not at all in the rest of it.
  ///
  /// @param periodNanos 0 for a whole core
  public void starve(long runNanos, long periodNanos) {
    scheduler.trace().add(scheduler.now(), incarnation(), "starve", periodNanos);
    starvedSince = scheduler.now();
    this.runNanos = runNanos;
    this.periodNanos = periodNanos;
  }

  /// From now on, encoding a message, reading its bytes and writing to a file occupy their loop,
  /// and advance the clock within the step. Bytes that are sent from a file cost nothing. Both
  /// costs start at 0.
  public void setWorkTime(long messageNanos, long byteNanos) {
    this.messageNanos = messageNanos;
    this.byteNanos = byteNanos;
  }

  void work(int messages, long bytes) {
    scheduler.elapse(messages * messageNanos + bytes * byteNanos);
  }

  /// When what is due at that time can happen.
  long runsAt(long nanos) {
    long at = Math.max(nanos, pausedUntil);
    long since = periodNanos == 0 ? 0 : Math.max(0, at - starvedSince) % periodNanos;
    return periodNanos == 0 || since < runNanos ? at : at - since + periodNanos;
  }

  Machine machine() {
    return machine;
  }

  public boolean isListening(int port) {
    return network.isListening(port);
  }

  NodeNetwork sockets() {
    return network;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  @Override
  public String toString() {
    return incarnation();
  }
}

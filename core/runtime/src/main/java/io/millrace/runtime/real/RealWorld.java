package io.millrace.runtime.real;

import io.millrace.runtime.Clock;
import io.millrace.runtime.Disk;
import io.millrace.runtime.Entropy;
import io.millrace.runtime.EventLoop;
import io.millrace.runtime.FaultHandler;
import io.millrace.runtime.Invariant;
import io.millrace.runtime.MemoryLimits;
import io.millrace.runtime.Network;
import io.millrace.runtime.Workers;
import io.millrace.runtime.World;
import io.millrace.runtime.budget.Budgets;
import io.millrace.runtime.real.file.ColdReads;
import io.millrace.runtime.real.file.NioDisk;
import io.millrace.runtime.real.kernel.TimeSlice;
import io.millrace.runtime.real.stall.MonitoredDisk;
import io.millrace.runtime.real.stall.Watchdog;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.PlatformDependent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The machine as a [World]: Netty's loops, NIO's files, threads, the system's clocks.
///
/// All its threads are daemons. [#close] closes every socket, ends the loops and finishes the
/// workers' queue; files belong to those who opened them.
public final class RealWorld implements World, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(RealWorld.class);

  /// What a node has filled at most when it has started with few partitions: the young generation
  /// of its smallest heap, and what is left of the AOT cache's objects and Raft's buffers.
  private static final long SMALL_HEAP_BYTES = 48L << 20;

  static {
    // Before Netty's classes are loaded: its flight recorder events cost 60 ms at the first buffer.
    setDefault("io.netty.jfr.enabled", "false");
    setDefault("io.netty.leakDetection.level", "disabled");
  }

  private final Clock clock = new SystemClock();
  private final Entropy entropy = new SystemEntropy();
  private final Watchdog watchdog = new Watchdog();
  private final Disk disk;
  private final NettyLoop controlLoop;
  private final FaultHandler faults;
  private final MultiThreadIoEventLoopGroup group;
  private final List<NettyLoop> loops;
  private final CopyOnWriteArrayList<ThreadLoop> dedicated = new CopyOnWriteArrayList<>();
  private final CopyOnWriteArrayList<ThreadWorkers> pools = new CopyOnWriteArrayList<>();
  private final Map<String, NettyLoop> serviceLoops = new ConcurrentHashMap<>();
  private final Transport transport;
  private final OverflowMemory overflow;
  private final ThreadWorkers workers;
  private final ThreadWorkers coldReaders;
  private final NettyNetwork network;
  private final MemoryLimits memory;
  private final Budgets budgets = new Budgets(Runtime.getRuntime().maxMemory());
  private volatile boolean closing;

  private RealWorld(Builder options) {
    faults = options.faults;
    transport = options.nativeTransport ? Transport.best() : Transport.NIO;
    group = FairLoop.group(options.loops, transport, watchdog);
    memory =
        new MemoryLimits(PlatformDependent.maxDirectMemory(), Runtime.getRuntime().maxMemory());
    overflow = new OverflowMemory(memory);
    List<NettyLoop> made = new ArrayList<>();
    for (EventExecutor executor : group) {
      String name = "loop-" + made.size();
      executor.terminationFuture().addListener(_ -> onLoopEnded(name));
      LoopMemory ofLoop = new LoopMemory(memory.directBytes(), options.loops, overflow);
      made.add(new NettyLoop((FairLoop) executor, name, faults, ofLoop));
    }
    loops = List.copyOf(made);
    controlLoop =
        new NettyLoop(
            (FairLoop) FairLoop.controlGroup(transport).next(),
            "control",
            faults,
            new LoopMemory(memory.directBytes(), options.loops + 1, overflow));
    controlLoop.netty().terminationFuture().addListener(_ -> onLoopEnded("control"));
    workers = new ThreadWorkers("worker", options.workers, TimeSlice::usual, faults);
    coldReaders =
        new ThreadWorkers("cold-reader", options.coldReaders, TimeSlice::yielding, faults);
    // A connection to a new controller must not wait behind the workers' queue.
    var resolvers = new ThreadWorkers("resolver", options.workers, TimeSlice::usual, faults);
    pools.add(resolvers);
    var files = new NioDisk();
    network =
        new NettyNetwork(
            transport, group, loops, resolvers, new ColdReads(coldReaders), files::onOpenSockets);
    disk = new MonitoredDisk(files, watchdog, coldReaders, this::replaceStuckThreads);
  }

  private void replaceStuckThreads() {
    workers.replaceStuckThreads();
    coldReaders.replaceStuckThreads();
  }

  /// Netty ends a loop whose own code runs out of memory; its connections would never be served.
  private void onLoopEnded(String name) {
    if (!closing) {
      faults.onFault(
          name, Invariant.broken("an event loop has ended", new IllegalStateException(name)));
    }
  }

  private static void setDefault(String property, String value) {
    if (System.getProperty(property) == null) {
      System.setProperty(property, value);
    }
  }

  /// Loads Netty's native library and the source of randomness, for a start that has other things
  /// to do meanwhile.
  public static void preload() {
    var _ = Transport.best();
    var _ = new SystemEntropy().uuid();
  }

  public static Builder builder() {
    return new Builder();
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public Entropy entropy() {
    return entropy;
  }

  @Override
  public Budgets budgets() {
    return budgets;
  }

  @Override
  public Disk disk() {
    return disk;
  }

  @Override
  public Network network() {
    return network;
  }

  @Override
  public List<EventLoop> loops() {
    return List.copyOf(loops);
  }

  @Override
  public EventLoop controlLoop() {
    return controlLoop;
  }

  @Override
  public EventLoop serviceLoop(String name) {
    return serviceLoops.computeIfAbsent(name, this::newServiceLoop);
  }

  /// It has few connections, so it gets the smallest pool of receive buffers.
  private NettyLoop newServiceLoop(String name) {
    FairLoop netty = FairLoop.service(name, transport, watchdog);
    netty.terminationFuture().addListener(_ -> onLoopEnded(name));
    return new NettyLoop(netty, name, faults, new LoopMemory(0, 1, overflow));
  }

  @Override
  public EventLoop dedicatedLoop(String name) {
    return threadLoop(name, TimeSlice.prompt());
  }

  @Override
  public EventLoop backgroundLoop(String name) {
    return threadLoop(name, TimeSlice.yielding());
  }

  private EventLoop threadLoop(String name, TimeSlice slice) {
    ThreadLoop loop = new ThreadLoop(name, faults, slice);
    dedicated.add(loop);
    return loop;
  }

  @Override
  public Workers workers() {
    return workers;
  }

  @Override
  public Workers dedicatedWorkers(String name, int threads) {
    var pool = new ThreadWorkers(name, threads, TimeSlice::usual, faults);
    pools.add(pool);
    return pool;
  }

  @Override
  public MemoryLimits memory() {
    return memory;
  }

  /// Of the connection loops and the control loop, as far as they have started.
  public List<LoopStalls.Summary> stalls() {
    return Stream.concat(loops.stream(), Stream.of(controlLoop))
        .flatMap(loop -> Stream.ofNullable(loop.netty().stalls()))
        .map(stalls -> stalls.summary(System.nanoTime()))
        .toList();
  }

  /// Collects the garbage of the start. Else the first collection comes some hundred milliseconds
  /// later, copies all that the start has made and that stays, and takes 20 to 30 ms on busy cores:
  /// as long as a hand-over of leadership that it falls together with. Where very much is loaded
  /// there were collections before, and one more of everything would take long.
  @Override
  @SuppressForbidden
  public void tidyUp() {
    Runtime heap = Runtime.getRuntime();
    if (heap.totalMemory() - heap.freeMemory() <= SMALL_HEAP_BYTES) {
      System.gc();
    }
  }

  /// Not to be called on a loop or worker of this world.
  @Override
  public void close() {
    closing = true;
    network.close();
    group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    for (NettyLoop loop : serviceLoops.values()) {
      loop.netty().shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    }
    controlLoop.netty().shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly();
    dedicated.forEach(ThreadLoop::stop);
    coldReaders.stop();
    pools.forEach(ThreadWorkers::stop);
    workers.stop();
    loops.forEach(NettyLoop::freeMemory);
    serviceLoops.values().forEach(NettyLoop::freeMemory);
    controlLoop.freeMemory();
    watchdog.close();
  }

  /// What can be chosen about it.
  public static final class Builder {
    private final ThreadCounts usual =
        new ThreadCounts(
            Runtime.getRuntime().availableProcessors(), Runtime.getRuntime().maxMemory());
    private int loops = usual.loops();
    private int workers = usual.workers();
    private int coldReaders = usual.coldReaders();
    private boolean nativeTransport = true;
    private FaultHandler faults =
        (where, fault) -> LOG.error("Unexpected error on {}", where, fault);

    private Builder() {}

    /// Connection loops.
    public Builder loops(int count) {
      loops = atLeastOne(count);
      return this;
    }

    /// Threads for fsync, deletion and other work that blocks.
    public Builder workers(int threads) {
      workers = atLeastOne(threads);
      return this;
    }

    /// Threads that read what is to be sent and is not in the page cache.
    public Builder coldReaders(int threads) {
      coldReaders = atLeastOne(threads);
      return this;
    }

    /// Whether to use epoll where there is one; otherwise NIO.
    public Builder nativeTransport(boolean wanted) {
      nativeTransport = wanted;
      return this;
    }

    /// Who is told of programmer errors; they are only logged by default.
    public Builder faultHandler(FaultHandler handler) {
      faults = handler;
      return this;
    }

    public RealWorld build() {
      return new RealWorld(this);
    }

    private static int atLeastOne(int count) {
      if (count < 1) {
        throw new IllegalArgumentException("at least 1 is needed, not " + count);
      }
      return count;
    }
  }
}

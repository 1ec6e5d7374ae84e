package io.millrace.simulation.work;

import com.sun.management.ThreadMXBean;
import io.millrace.runtime.Connection;
import io.millrace.runtime.EventLoop;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The counters. Its public methods are called by the code that [Instrumenter] inserts.
///
/// Work is charged to the current *site*, which is a product method, or null while the simulator or
/// a client runs. Libraries and the JDK leave it unchanged, so their work belongs to their caller.
public final class Meter {

  private static final String GUARD = "io.millrace.replication.partition.Guard";
  private static final String SOCKETS = "(sockets)";
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final Map<String, long[]> SITES = new HashMap<>();
  private static final Set<InetAddress> CLIENTS = new HashSet<>();

  private static @Nullable String site;
  private static boolean counting;
  private static long allocatedBefore;
  private static long steps;

  /// A thread holds one guard at a time, and the simulator has one thread.
  private static int guardDepth;

  /// The steps of the running task by site, and of the longest one so far on a connection loop.
  private static Map<String, long[]> task = new HashMap<>();

  private static Map<String, long[]> longest = Map.of();
  private static boolean onConnectionLoop;
  private static boolean countingTasks;

  private Meter() {}

  /// Returns the steps, by site, of the longest task that a connection loop runs during `run`.
  static Map<String, long[]> longestTask(Runnable run) {
    longest = Map.of();
    countingTasks = true;
    run.run();
    countingTasks = false;
    beginTask(null);
    return longest;
  }

  static long total(Map<String, long[]> stepsBySite) {
    return stepsBySite.values().stream().mapToLong(it -> it[0]).sum();
  }

  public static void endTask() {
    String current = site;
    at(null);
    if (!task.isEmpty()) {
      longest = total(task) > total(longest) ? task : longest;
      task = new HashMap<>();
    }
    at(current);
  }

  /// Also ends the previous task.
  public static void beginTask(@Nullable EventLoop loop) {
    at(null);
    endTask();
    onConnectionLoop =
        countingTasks
            && loop != null
            && (loop.name().startsWith("loop-") || loop.name().equals("control"));
  }

  /// Returns the work that product code does during `run`, by site and [Count#ordinal].
  static Map<String, long[]> measure(Runnable run) {
    SITES.clear();
    counting = true;
    run.run();
    counting = false;
    return new HashMap<>(SITES);
  }

  /// Socket calls of this address are not counted.
  static void clientsAt(InetAddress address) {
    CLIENTS.add(address);
  }

  static boolean isClient(InetAddress address) {
    return CLIENTS.contains(address);
  }

  /// @param next an interned string
  @SuppressWarnings("ReferenceEquality")
  public static void at(@Nullable String next) {
    if (next != site) {
      switchTo(next);
    }
  }

  private static void switchTo(@Nullable String next) {
    if (counting) {
      if (site != null) {
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - allocatedBefore;
        add(site, Count.BYTES, allocated);
        add(site, Count.STEPS, steps);
      }
      if (next != null) {
        SITES.computeIfAbsent(next, _ -> new long[Count.values().length]);
        allocatedBefore = THREADS.getCurrentThreadAllocatedBytes();
      }
    }
    if (onConnectionLoop && site != null) {
      task.computeIfAbsent(site, _ -> new long[1])[0] += steps;
    }
    steps = 0;
    site = next;
  }

  public static void step() {
    steps++;
  }

  public static void search(Object collection) {
    if (collection instanceof List || collection instanceof Queue) {
      steps += ((Collection<?>) collection).size();
    }
  }

  public static void locked(Object monitor) {
    if (counting && GUARD.equals(monitor.getClass().getName()) && guardDepth++ == 0) {
      add(site, Count.VISITS, 1);
    }
  }

  public static void unlocked(Object monitor) {
    if (counting && GUARD.equals(monitor.getClass().getName())) {
      guardDepth--;
    }
  }

  public static void fileCall() {
    add(site, Count.CALLS, 1);
  }

  public static void synced() {
    add(site, Count.SYNCS, 1);
  }

  public static void written(ByteBuffer bytes) {
    add(site, Count.WRITTEN, bytes.remaining());
  }

  public static void posted(EventLoop target) {
    String caller = site;
    at(null);
    if (!target.inLoop()) {
      add(caller, Count.CALLS, 1);
      add(caller, Count.HANDOFFS, 1);
    }
  }

  /// One send arrives, and takes one receive. The simulator's random short reads do not count.
  public static void received(Connection receiver) {
    boolean withClient =
        CLIENTS.contains(receiver.local().getAddress())
            || CLIENTS.contains(receiver.remote().getAddress());
    add(SOCKETS, Count.CALLS, withClient ? 1 : 2);
    add(SOCKETS, Count.MESSAGES, withClient ? 0 : 1);
  }

  private static void add(@Nullable String to, Count count, long amount) {
    if (counting && to != null) {
      SITES.computeIfAbsent(to, _ -> new long[Count.values().length])[count.ordinal()] += amount;
    }
  }
}

package io.millrace.cli.node;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/// Ends a process whose heap is used up for good, so that its supervisor starts it again.
///
/// One allocation that fails costs the request that asked for it, and leaves memory free. A heap
/// that is used up is another thing: collection follows collection, none frees anything, and every
/// step that needs memory fails or takes a second. That is told from the collections themselves,
/// since libraries may catch an OutOfMemoryError without a word.
final class HeapWatch {

  /// How often a full heap is looked at.
  static final long STEP_MS = 1_000;

  /// A heap with room is looked at once in so many steps: each look wakes an idle node.
  private static final int CALM_STEPS = 5;

  /// So many looks in a row must find no memory.
  static final int LOOKS = 10;

  /// The least number of collections between the first and the last of them.
  static final int COLLECTIONS = 3;

  /// Less than this share of the heap is nothing.
  private static final double FREE = 0.05;

  private final BooleanSupplier full;
  private final LongSupplier collections;
  private int fullLooks;
  private long collectionsBefore;

  /// @param full whether the last collections left nothing free
  /// @param collections how many there have been
  HeapWatch(BooleanSupplier full, LongSupplier collections) {
    this.full = full;
    this.collections = collections;
  }

  /// Watches this process from a while after its start on, which the classes for it would slow
  /// down.
  ///
  /// @param onExhausted runs on the watching thread; little memory is left to it
  static void start(Runnable onExhausted) {
    Thread.ofPlatform()
        .name("heap-watch")
        .daemon()
        .start(() -> {
          sleep(CALM_STEPS * STEP_MS);
          ofThisProcess().run(STEP_MS, onExhausted);
        });
  }

  static HeapWatch ofThisProcess() {
    List<MemoryPoolMXBean> pools =
        ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();
    List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
    HeapWatch watch = new HeapWatch(() -> isFull(pools), () -> count(collectors));
    // Loads what looking takes, for which there may be no memory later.
    watch.looksExhausted();
    return watch;
  }

  /// Returns when `onExhausted` has.
  void run(long stepMs, Runnable onExhausted) {
    do {
      sleep(fullLooks == 0 ? CALM_STEPS * stepMs : stepMs);
    } while (!looksExhausted());
    onExhausted.run();
  }

  private static boolean isFull(List<MemoryPoolMXBean> pools) {
    long used = 0;
    long most = 0;
    for (MemoryPoolMXBean pool : pools) {
      MemoryUsage left = pool.getCollectionUsage();
      if (left != null) {
        used += left.getUsed();
        most += Math.max(0, left.getMax());
      }
    }
    return used > most * (1 - FREE);
  }

  private static long count(List<GarbageCollectorMXBean> collectors) {
    long count = 0;
    for (GarbageCollectorMXBean collector : collectors) {
      count += collector.getCollectionCount();
    }
    return count;
  }

  /// Looks once.
  boolean looksExhausted() {
    try {
      if (!full.getAsBoolean()) {
        fullLooks = 0;
        return false;
      }
      long now = collections.getAsLong();
      if (fullLooks == 0) {
        collectionsBefore = now;
      }
      fullLooks++;
      return fullLooks >= LOOKS && now - collectionsBefore >= COLLECTIONS;
    } catch (OutOfMemoryError _) {
      // The error itself follows a collection that freed nothing.
      fullLooks++;
      return fullLooks >= LOOKS;
    }
  }

  private static void sleep(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException _) {
      // Nobody has a reason to interrupt this thread; it looks earlier then.
    }
  }
}

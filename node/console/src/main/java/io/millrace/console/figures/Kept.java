package io.millrace.console.figures;

import io.millrace.server.NodeView;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Something that takes time to find out. Who wants it when it is old gets the old one, and has it
/// found anew for the next. Who wants it after a pause waits for a new one. Any thread that may
/// block.
public final class Kept<T> {

  /// Finds the value. May ask other brokers.
  @FunctionalInterface
  public interface Source<T> {
    T find() throws InterruptedException;
  }

  /// What takes longer is asked for more rarely, so that browsers take a tenth of a core at most.
  private static final int PAUSE = 10;

  /// A source that takes longer mostly waits for a broker in trouble. Figures must stay new then.
  private static final long LONGEST_PAUSE_MS = 8_000;

  /// Browsers ask every two seconds. What is older by so much was left alone for a while.
  private static final long STALE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /// @param first the first search also loads classes, so its time says nothing about the next
  private record Found<T>(T value, long nanos, long tookNanos, boolean first) {}

  private static final Logger LOG = LoggerFactory.getLogger(Kept.class);

  private final LongSupplier freshMs;
  private final Source<T> source;
  private final ReentrantLock finding = new ReentrantLock();

  /// What was begun before a change may be old when it is found.
  private final AtomicInteger changes = new AtomicInteger();

  private volatile @Nullable Found<T> last;

  /// Guarded by `finding`.
  private boolean hasFound;

  /// @param freshMs a value is given away for so long
  public Kept(long freshMs, Source<T> source) {
    this(() -> freshMs, source);
  }

  private Kept(LongSupplier freshMs, Source<T> source) {
    this.freshMs = freshMs;
    this.source = source;
  }

  /// For what takes a pass over all topics. It stays fresh for a millisecond a topic, up to eight
  /// seconds.
  public static <T> Kept<T> ofAllTopics(NodeView node, long leastMs, Source<T> source) {
    return new Kept<>(
        () -> Math.clamp(node.image().topics().topicsById().size(), leastMs, LONGEST_PAUSE_MS),
        source);
  }

  public T get() throws InterruptedException {
    Found<T> found = last;
    if (found != null && isUsable(found)) {
      prefetch();
      return found.value;
    }
    finding.lockInterruptibly();
    try {
      return find();
    } finally {
      finding.unlock();
    }
  }

  /// Has an old value found anew, and does not wait. A call that needs several has them found side
  /// by side.
  public void prefetch() {
    Found<T> found = last;
    if ((found == null || !isFresh(found)) && !finding.isLocked()) {
      renewAside();
    }
  }

  /// Whether [#get] would answer at once, after waiting for so long at most. The search goes on.
  public boolean isThereWithin(Duration patience) throws InterruptedException {
    if (!isUsable(last)) {
      renewAside().join(patience);
    }
    return isUsable(last);
  }

  private boolean isUsable(@Nullable Found<T> found) {
    // A slow source gets the time to renew it.
    return found != null
        && System.nanoTime() - found.nanos < freshNanos(found) + STALE_NANOS + 2 * found.tookNanos;
  }

  private Thread renewAside() {
    return Thread.ofVirtual().name("console-figures").start(this::renew);
  }

  private void renew() {
    if (finding.tryLock()) {
      try {
        find();
      } catch (InterruptedException | RuntimeException e) {
        LOG.warn("Cannot refresh the console's data: {}", e.toString());
      } finally {
        finding.unlock();
      }
    }
  }

  private T find() throws InterruptedException {
    Found<T> found = last;
    if (found == null || !isFresh(found)) {
      long began = System.nanoTime();
      int changesBefore = changes.get();
      T value = source.find();
      found = new Found<>(value, System.nanoTime(), System.nanoTime() - began, !hasFound);
      hasFound = true;
      last = changes.get() == changesBefore ? found : null;
    }
    return found.value;
  }

  private boolean isFresh(Found<T> found) {
    return System.nanoTime() - found.nanos < freshNanos(found);
  }

  private long freshNanos(Found<T> found) {
    long tookNanos = found.first ? 0 : found.tookNanos;
    long pauseMs = Math.min(LONGEST_PAUSE_MS, TimeUnit.NANOSECONDS.toMillis(PAUSE * tookNanos));
    return TimeUnit.MILLISECONDS.toNanos(Math.max(freshMs.getAsLong(), pauseMs));
  }

  /// After a change: the next who wants it finds it anew.
  public void forget() {
    changes.incrementAndGet();
    last = null;
  }
}

package io.millrace.virtual;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// What goes wrong with one disk. Nothing, by default; everything can be changed at any time.
public final class DiskFaults {

  /// The kinds of operation that can fail or take time.
  public enum Operation {
    READ,
    WRITE,
    SYNC,
    /// Names and attributes: open, list, rename, delete.
    ENTRY
  }

  private static final long DEFAULT_CAPACITY_BYTES = 1L << 40;

  private final RandomGenerator random;
  private final RandomGenerator latencies;
  private final double[] errorRates = new double[Operation.values().length];
  private final int[] failNext = new int[Operation.values().length];
  private final TreeSet<Path> dead = new TreeSet<>();
  private double flipRate;
  private Predicate<Path> losing = _ -> false;
  private final Map<Path, Long> volumes = new TreeMap<>();
  private long capacityBytes = DEFAULT_CAPACITY_BYTES;
  private long maxFreeBytes = Long.MAX_VALUE;
  private long openFileLimit = Long.MAX_VALUE;
  private long dirtyLimit = Long.MAX_VALUE;
  private long bytesPerSecond = Long.MAX_VALUE;
  private long syncNanos = 300_000;
  private double slowness = 1;
  private int volumeSyncFiles = Integer.MAX_VALUE;
  private long slowUntilNanos;
  private Path hanging = Path.of("/");
  private long hangsUntilNanos;
  private @Nullable Path full;
  private long crashAfter = Long.MAX_VALUE;
  private Crash crash = Crash.POWER;

  DiskFaults(RandomGenerator random, RandomGenerator latencies) {
    this.random = random;
    this.latencies = latencies;
  }

  /// A share of the operations of that kind, drawn at random, fails with an I/O error.
  public DiskFaults errors(Operation kind, double rate) {
    errorRates[kind.ordinal()] = rate;
    return this;
  }

  /// The next `count` operations of that kind fail with an I/O error.
  public DiskFaults failNext(Operation kind, int count) {
    failNext[kind.ordinal()] = count;
    return this;
  }

  /// The next sync of such a file fails as on Linux: its pages are clean and lost. They can be read
  /// until the cache is gone, and no later sync writes them.
  public DiskFaults losePagesOf(Predicate<Path> file) {
    losing = file;
    return this;
  }

  boolean losesPages(Path file) {
    boolean loses = losing.test(file);
    if (loses) {
      losing = _ -> false;
    }
    return loses;
  }

  /// Everything at or below the path fails, as a log directory whose device is gone.
  public DiskFaults die(Path path) {
    dead.add(path.normalize());
    return this;
  }

  /// Makes a path that died work again, with its content.
  public DiskFaults revive(Path path) {
    dead.remove(path.normalize());
    return this;
  }

  /// The volume's size.
  public DiskFaults capacity(long bytes) {
    capacityBytes = bytes;
    return this;
  }

  /// Other programs leave at most so much of the volume free. Writes are not refused.
  public DiskFaults leaveFree(long bytes) {
    maxFreeBytes = bytes;
    return this;
  }

  public boolean isNearlyFull() {
    return maxFreeBytes != Long.MAX_VALUE;
  }

  long maxFreeBytes() {
    return maxFreeBytes;
  }

  /// A directory reports the size and the free space of a volume of its own. Writes are not
  /// refused.
  public DiskFaults capacity(Path directory, long bytes) {
    volumes.put(directory, bytes);
    return this;
  }

  /// Null unless the directory has a volume of its own.
  @Nullable Long capacityBytes(Path directory) {
    return volumes.get(directory);
  }

  /// No file at or below the path can grow, as if it were on a full volume of its own.
  public DiskFaults fill(Path path) {
    full = path;
    return this;
  }

  boolean isFull(Path path) {
    return full != null && path.startsWith(full);
  }

  /// How many files may be open at a time.
  public DiskFaults openFiles(long most) {
    openFileLimit = most;
    return this;
  }

  long openFileLimit() {
    return openFileLimit;
  }

  /// The device writes back at this rate, and so many bytes may wait for it.
  public DiskFaults narrow(long rate, long dirtyBytes) {
    bytesPerSecond = rate;
    dirtyLimit = dirtyBytes;
    return this;
  }

  long dirtyLimit() {
    return dirtyLimit;
  }

  long writeBackNanos(long bytes) {
    return (long) (1e9 * bytes / bytesPerSecond);
  }

  /// What a sync takes on average.
  public DiskFaults syncNanos(long nanos) {
    syncNanos = nanos;
    return this;
  }

  /// From so many files on, the volume is synced as a whole.
  public DiskFaults syncsVolumeFrom(int files) {
    volumeSyncFiles = files;
    return this;
  }

  int volumeSyncFiles() {
    return volumeSyncFiles;
  }

  /// Everything takes that many times as long.
  public DiskFaults slow(double factor) {
    return slow(factor, Long.MAX_VALUE);
  }

  /// The same until a virtual time. A step runs ahead of the world while it waits for its disk, so
  /// it would not notice an event that ends the slowness.
  public DiskFaults slow(double factor, long untilNanos) {
    slowness = factor;
    slowUntilNanos = untilNanos;
    return this;
  }

  /// Calls at or below the path block their thread until a virtual time.
  public DiskFaults hang(Path path, long untilNanos) {
    hanging = path;
    hangsUntilNanos = untilNanos;
    return this;
  }

  long hangNanos(Path path, long nowNanos) {
    return nowNanos < hangsUntilNanos && path.startsWith(hanging) ? hangsUntilNanos - nowNanos : 0;
  }

  /// A share of the reads, drawn at random, gets a flipped bit (on the device it is as it was; for
  /// lasting damage see [VirtualDisk#flipBit]).
  public DiskFaults flips(double rate) {
    flipRate = rate;
    return this;
  }

  /// The node ends in the middle of the step that makes the `operations`-th operation from now.
  public DiskFaults crashAfter(long operations, Crash how) {
    crashAfter = operations;
    crash = how;
    return this;
  }

  /// Takes every fault back; what is dead works again, what was damaged stays so.
  public DiskFaults calm() {
    Arrays.fill(errorRates, 0);
    Arrays.fill(failNext, 0);
    dead.clear();
    losing = _ -> false;
    flipRate = 0;
    capacityBytes = DEFAULT_CAPACITY_BYTES;
    maxFreeBytes = Long.MAX_VALUE;
    openFileLimit = Long.MAX_VALUE;
    dirtyLimit = Long.MAX_VALUE;
    bytesPerSecond = Long.MAX_VALUE;
    slowness = 1;
    hangsUntilNanos = 0;
    full = null;
    crashAfter = Long.MAX_VALUE;
    return this;
  }

  long capacityBytes() {
    return capacityBytes;
  }

  /// Counts an operation down to the crash. Returns whether it is due.
  boolean crashIsDue() {
    return crashAfter != Long.MAX_VALUE && --crashAfter <= 0;
  }

  /// The crash has happened; there will be no second one.
  Crash takeCrash() {
    crashAfter = Long.MAX_VALUE;
    return crash;
  }

  void check(Operation kind, Path path) throws IOException {
    for (Path gone : dead) {
      if (path.normalize().startsWith(gone)) {
        throw new IOException(path + ": Input/output error (dead directory)");
      }
    }
    int index = kind.ordinal();
    if (failNext[index] > 0) {
      failNext[index]--;
      throw new IOException(path + ": Input/output error");
    }
    if (errorRates[index] > 0 && random.nextDouble() < errorRates[index]) {
      throw new IOException(path + ": Input/output error");
    }
  }

  /// What the operation takes when it begins now.
  long nanos(Operation kind, long nowNanos) {
    long typical =
        switch (kind) {
          case READ, WRITE -> 2_000;
          case ENTRY -> 5_000;
          case SYNC -> syncNanos;
        };
    long usual = latencies.nextLong(typical / 2, typical * 2 + 1);
    long delay = (long) (slowness * usual) - usual;
    return usual + Math.min(delay, Math.max(0, slowUntilNanos - nowNanos));
  }

  /// The bit to flip in a read of `bytes` bytes, or -1.
  long flip(int bytes) {
    boolean flips = flipRate > 0 && bytes > 0 && random.nextDouble() < flipRate;
    return flips ? random.nextLong(bytes * 8L) : -1;
  }

  /// How much of a write reaches a full volume.
  int partOf(int bytes) {
    return bytes <= 0 ? 0 : random.nextInt(bytes + 1);
  }
}

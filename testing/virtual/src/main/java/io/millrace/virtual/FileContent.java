package io.millrace.virtual;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/// A file's bytes: as the page cache has them, and as the device does.
///
/// What is kept of the device is the difference: for every page written since the last sync, the
/// page as it was at that sync. A power failure decides page by page (or, for a torn write, sector
/// by sector) whether the device got the new bytes or still has the old, and for a file that was
/// extended or cut, which length it got. A page of an extension that the device did not get reads
/// as zeros. So a file can come back with its old content, its new content, zeros in the middle of
/// the new, or a page that is half new.
///
/// A sync counts from the moment that its caller names; one whose moment has not come at the
/// failure counts for nothing.
final class FileContent implements Entries.Inode {

  static final int PAGE_BYTES = 4096;
  private static final int SECTOR_BYTES = 512;
  private static final byte[] ZEROS = new byte[PAGE_BYTES];

  /// A page's bytes at the last sync, for the pages that may differ now.
  private TreeMap<Integer, byte[]> before = new TreeMap<>();

  /// The device's bytes of pages that count as clean, since their sync has failed.
  private final TreeMap<Integer, byte[]> failed = new TreeMap<>();

  private final ArrayDeque<PendingSync> syncs = new ArrayDeque<>();
  private byte[] bytes = new byte[0];
  private int size;
  private int durableSize;
  long modifiedMs;
  long createdMs;

  /// Its directory entries.
  int names;

  /// Its open handles, which keep it after the last entry is gone.
  int handles;

  /// A sync that returns at `doneNanos`, and what the device has if it does not.
  private record PendingSync(long doneNanos, TreeMap<Integer, byte[]> before, int durableSize) {}

  int size() {
    return size;
  }

  int read(ByteBuffer dst, long position) {
    if (position >= size) {
      return 0;
    }
    int n = (int) Math.min(dst.remaining(), size - position);
    dst.put(bytes, (int) position, n);
    return n;
  }

  void write(ByteBuffer src, int length, long position) {
    int end = Math.toIntExact(position + length);
    if (length == 0) {
      return;
    }
    remember(Math.min(size, (int) position), end);
    grow(end);
    src.get(bytes, (int) position, length);
    size = Math.max(size, end);
  }

  void truncate(long newSize) {
    int to = Math.toIntExact(newSize);
    remember(Math.min(size, to), Math.max(size, to));
    grow(to);
    if (to < size) {
      Arrays.fill(bytes, to, size, (byte) 0);
    }
    size = to;
  }

  FileContent durableCopy() {
    FileContent copy = new FileContent();
    copy.bytes = Arrays.copyOf(bytes, size);
    copy.modifiedMs = modifiedMs;
    copy.createdMs = createdMs;
    copy.markDurable(size);
    return copy;
  }

  void flipBit(long bit) {
    bytes[(int) (bit / 8)] ^= (byte) (1 << (bit % 8));
  }

  private void grow(int capacity) {
    if (capacity > bytes.length) {
      bytes = Arrays.copyOf(bytes, Math.max(capacity, Math.max(PAGE_BYTES, 2 * bytes.length)));
    }
  }

  /// Keeps the pages of a range as they are, unless they are kept already.
  private void remember(int from, int to) {
    for (int page = from / PAGE_BYTES; page * (long) PAGE_BYTES < to; page++) {
      byte[] onDevice = failed.remove(page);
      if (onDevice != null) {
        before.put(page, onDevice);
      } else if (!before.containsKey(page)) {
        int start = page * PAGE_BYTES;
        boolean empty = start >= size;
        before.put(page, empty ? ZEROS : page(start));
      }
    }
  }

  /// A page of the cache, padded with zeros.
  private byte[] page(int start) {
    byte[] page = new byte[PAGE_BYTES];
    System.arraycopy(bytes, start, page, 0, Math.min(PAGE_BYTES, bytes.length - start));
    return page;
  }

  /// A sync called at `nowNanos` returns at `doneNanos`.
  void sync(long nowNanos, long doneNanos) {
    forgetDone(nowNanos);
    syncs.add(new PendingSync(doneNanos, before, durableSize));
    before = new TreeMap<>();
    durableSize = size;
  }

  boolean hasLostPages() {
    return !failed.isEmpty();
  }

  /// A sync has failed. Only a new write makes these pages dirty again.
  void loseDirtyPages() {
    failed.putAll(before);
    before = new TreeMap<>();
  }

  /// How many of the first bytes survive a power failure for certain, whatever else it takes.
  int safeSize(long nowNanos) {
    forgetDone(nowNanos);
    int safe = firstChange(failed, firstChange(before, Math.min(size, durableSize)));
    for (PendingSync undone : syncs) {
      safe = firstChange(undone.before, Math.min(safe, undone.durableSize));
    }
    return safe;
  }

  /// The first byte that differs from those pages, or `most`.
  private int firstChange(TreeMap<Integer, byte[]> pages, int most) {
    for (Map.Entry<Integer, byte[]> entry : pages.entrySet()) {
      int start = entry.getKey() * PAGE_BYTES;
      if (start >= most) {
        break;
      }
      int end = Math.min(most, start + PAGE_BYTES);
      int at = Arrays.mismatch(entry.getValue(), 0, end - start, bytes, start, end);
      if (at >= 0) {
        return start + at;
      }
    }
    return most;
  }

  /// A sync that has returned has waited for those before it too.
  private void forgetDone(long nowNanos) {
    int done = 0;
    int index = 0;
    for (PendingSync sync : syncs) {
      index++;
      if (sync.doneNanos <= nowNanos) {
        done = index;
      }
    }
    for (; done > 0; done--) {
      syncs.remove();
    }
  }

  /// The power fails: what the device has becomes the content.
  void losePower(long nowNanos, RandomGenerator random) {
    forgetDone(nowNanos);
    failed.forEach((page, onDevice) -> restore(page * PAGE_BYTES, onDevice, 0, PAGE_BYTES));
    if (!failed.isEmpty()) {
      Arrays.fill(bytes, Math.max(size, durableSize), bytes.length, (byte) 0);
      failed.clear();
    }
    while (!syncs.isEmpty()) {
      PendingSync undone = syncs.removeLast();
      before.putAll(undone.before);
      durableSize = undone.durableSize;
    }
    if (before.isEmpty() && durableSize == size) {
      return;
    }
    int newSize = chooseSize(random);
    boolean torn = random.nextInt(4) == 0;
    int mood = random.nextInt(3); // all lost, all kept, each page for itself
    for (Map.Entry<Integer, byte[]> entry : before.entrySet()) {
      int start = entry.getKey() * PAGE_BYTES;
      boolean cutOff = start >= size;
      for (int at = 0; at < PAGE_BYTES; at += torn ? SECTOR_BYTES : PAGE_BYTES) {
        boolean lost = cutOff || mood == 0 || (mood == 2 && random.nextBoolean());
        if (lost) {
          restore(start + at, entry.getValue(), at, torn ? SECTOR_BYTES : PAGE_BYTES);
        }
      }
    }
    markDurable(newSize);
  }

  private int chooseSize(RandomGenerator random) {
    int low = Math.min(durableSize, size);
    int high = Math.max(durableSize, size);
    return switch (random.nextInt(3)) {
      case 0 -> durableSize;
      case 1 -> size;
      default -> random.nextInt(low, high + 1);
    };
  }

  private void restore(int at, byte[] page, int from, int length) {
    grow(at + length);
    System.arraycopy(page, from, bytes, at, length);
  }

  private void markDurable(int newSize) {
    grow(newSize);
    Arrays.fill(bytes, newSize, bytes.length, (byte) 0);
    size = newSize;
    durableSize = newSize;
    before = new TreeMap<>();
  }
}

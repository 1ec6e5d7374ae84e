package io.millrace.virtual;

import io.millrace.runtime.Clock;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.FileLimitException;
import io.millrace.runtime.cache.WriteRing;
import io.millrace.virtual.DiskFaults.Operation;
import io.millrace.virtual.VirtualDisk.Crasher;
import io.millrace.virtual.VirtualDisk.Witness;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The running process's calls of a [VirtualDisk]: their time, faults and trace, the open files,
/// and the space that files take.
final class DiskIo {
  private static final Set<String> DEFERRABLE = Set.of("truncate", "delete", "rename");

  private final String name;
  private final Scheduler scheduler;
  private final Clock clock;
  private final Crasher crasher;
  private final DiskFaults faults;
  private final Entries entries;
  private final BiConsumer<String, Path> onChange;
  private final Consumer<Path> onFailure;
  private final CRC32C crc = new CRC32C();
  private final List<VirtualFile> handles = new ArrayList<>();

  /// A subdirectory precedes its parent.
  private final Map<Path, VirtualMonitor> monitors = new TreeMap<>(Comparator.reverseOrder());

  private Witness witness = (_, _, _) -> {};
  private @Nullable WriteRing writeRing;
  private @Nullable ColdFiles cold;
  private int mount;
  private boolean mounted;
  private long usedBytes;
  private boolean overlapsNext;

  DiskIo(
      String name,
      Scheduler scheduler,
      Clock clock,
      Crasher crasher,
      DiskFaults faults,
      Entries entries,
      BiConsumer<String, Path> onChange,
      Consumer<Path> onFailure) {
    this.onFailure = onFailure;
    this.onChange = onChange;
    this.name = name;
    this.scheduler = scheduler;
    this.clock = clock;
    this.crasher = crasher;
    this.faults = faults;
    this.entries = entries;
  }

  Witness witness() {
    return witness;
  }

  void witness(Witness by) {
    witness = by;
  }

  void evict(List<Path> files, long loadNanos) {
    cold = new ColdFiles(scheduler, files, loadNanos);
  }

  DiskMonitor monitor(Path directory) {
    return monitors.computeIfAbsent(
        directory, _ -> new VirtualMonitor(directory, scheduler, faults));
  }

  List<VirtualFile> handles() {
    return Collections.unmodifiableList(handles);
  }

  long usedBytes() {
    return usedBytes;
  }

  int currentMount() {
    return mount;
  }

  void requireMounted() {
    onMount(mount);
  }

  void unmount() {
    mounted = false;
    monitors.clear();
    handles.clear();
    recount();
  }

  void mount() {
    mount++;
    mounted = true;
  }

  void requireNoProcess() {
    if (mounted) {
      throw new IllegalStateException("a process uses the disk of " + name);
    }
  }

  void recount() {
    usedBytes = 0;
    for (FileContent file : entries.files()) {
      file.names = 0;
      file.handles = 0;
    }
    for (FileContent file : entries.files()) {
      if (file.names++ == 0) {
        usedBytes += file.size();
      }
    }
  }

  /// A handle of an incarnation that has ended can do nothing.
  void onMount(int ofMount) {
    if (!mounted || ofMount != mount || isCalledByEndedProcess()) {
      throw new NodeCrashed(name);
    }
  }

  /// A stalled step may catch the crash of its process, and continue after the next one has
  /// started.
  private boolean isCalledByEndedProcess() {
    return scheduler.current() instanceof VirtualLoop loop
        && !loop.node().alive()
        && equals(loop.node().disk().io());
  }

  /// @param overlaps whether that call runs during the previous one, and so takes no time
  void overlapNextCall(boolean overlaps) {
    overlapsNext = overlaps;
  }

  /// Every operation begins here: it is traced, takes its time, and may fail or be the node's last.
  void begin(Operation kind, Path path, String what, long detail) throws IOException {
    begin(kind, path, what, detail, () -> {});
  }

  /// @param partly what a crash in the middle leaves of the operation
  private void begin(Operation kind, Path path, String what, long detail, Runnable partly)
      throws IOException {
    boolean overlaps = overlapsNext;
    overlapsNext = false;
    onMount(mount);
    long which = (long) path.toString().hashCode() << 32;
    scheduler.trace().add(scheduler.now(), name, what, which ^ detail);
    if (faults.crashIsDue()) {
      partly.run();
      crasher.crash(faults.takeCrash() == Crash.POWER);
      throw new NodeCrashed(name);
    }
    long nanos = overlaps ? 0 : faults.nanos(kind, scheduler.now());
    elapse(kind, path, what, nanos + faults.hangNanos(path, scheduler.now() + nanos));
    try {
      faults.check(kind, path);
    } catch (IOException e) {
      onFailure.accept(path);
      throw e;
    }
  }

  private void elapse(Operation kind, Path path, String call, long nanos) throws IOException {
    for (var monitor : monitors.entrySet()) {
      if (path.startsWith(monitor.getKey())) {
        monitor.getValue().elapse(kind, nanos, DEFERRABLE.contains(call));
        return;
      }
    }
    scheduler.elapse(nanos);
  }

  void beginOpen(Path path, int detail) throws IOException {
    begin(Operation.ENTRY, path, "open", detail);
    if (handles.size() >= faults.openFileLimit()) {
      throw new FileLimitException(path, null);
    }
  }

  VirtualFile handle(FileContent content, Path path, VirtualFile.Access access) {
    content.handles++;
    VirtualFile file = new VirtualFile(this, content, path, access, mount);
    handles.add(file);
    return file;
  }

  /// Small, so that runs overwrite it often.
  WriteRing writeRing() {
    if (writeRing == null) {
      writeRing = new WriteRing(64 << 10);
    }
    return writeRing;
  }

  long nanos() {
    return scheduler.now();
  }

  void closed(VirtualFile file) {
    // Most handles are closed soon after they are opened.
    handles.reversed().remove(file);
    if (mounted && file.mount() == mount) {
      file.content().handles--;
      maybeFree(file.content());
    }
  }

  void unlinked(FileContent content) {
    content.names--;
    maybeFree(content);
  }

  private void maybeFree(FileContent content) {
    if (content.names == 0 && content.handles == 0) {
      usedBytes -= content.size();
    }
  }

  int read(VirtualFile file, ByteBuffer dst, long position) throws IOException {
    onMount(file.mount());
    if (cold != null && monitors.values().stream().anyMatch(VirtualMonitor::requiresCachedReads)) {
      cold.requireCached(file.path());
    }
    witness.on(Operation.READ, file.path(), dst.remaining());
    begin(Operation.READ, file.path(), "read", position);
    int start = dst.position();
    int n = file.content().read(dst, position);
    long flip = faults.flip(n);
    if (flip >= 0) {
      int at = start + (int) (flip / 8);
      dst.put(at, (byte) (dst.get(at) ^ (1 << (flip % 8))));
    }
    return n;
  }

  void write(VirtualFile file, ByteBuffer src, long position) throws IOException {
    if (scheduler.current() instanceof VirtualLoop loop) {
      loop.node().work(1, src.remaining());
    }
    onMount(file.mount());
    int length = src.remaining();
    witness.on(Operation.WRITE, file.path(), length);
    crc.reset();
    crc.update(src.duplicate());
    begin(
        Operation.WRITE,
        file.path(),
        "write",
        Seeds.mix(position) ^ crc.getValue(),
        () -> store(file, src, faults.partOf(length), position));
    long growth = Math.max(0, position + length - file.content().size());
    long room = faults.isFull(file.path()) ? 0 : faults.capacityBytes() - usedBytes;
    if (growth > room) {
      int fits = (int) Math.max(0, length - (growth - room));
      store(file, src, faults.partOf(fits), position);
      onFailure.accept(file.path());
      throw new DiskFullException(file.path(), null);
    }
    store(file, src, length, position);
  }

  private void store(VirtualFile file, ByteBuffer src, int length, long position) {
    FileContent content = file.content();
    int before = content.size();
    content.write(src, length, position);
    content.modifiedMs = clock.wallMs();
    usedBytes += content.size() - before;
    onChange.accept("write", file.path());
  }

  void truncate(VirtualFile file, long size) throws IOException {
    onMount(file.mount());
    begin(Operation.WRITE, file.path(), "truncate", size);
    int before = file.content().size();
    file.content().truncate(size);
    file.content().modifiedMs = clock.wallMs();
    usedBytes += file.content().size() - before;
    onChange.accept("truncate", file.path());
  }

  void sync(VirtualFile file) throws IOException {
    onMount(file.mount());
    witness.on(Operation.SYNC, file.path(), 0);
    long begun = scheduler.now();
    begin(Operation.SYNC, file.path(), "sync", 0);
    if (faults.losesPages(file.path())) {
      file.content().loseDirtyPages();
      onFailure.accept(file.path());
      throw new IOException(file.path() + ": Input/output error (pages lost)");
    }
    if (scheduler.isLetGo()) {
      file.content().sync(begun, scheduler.now());
      scheduler.waitForDevice();
      onMount(file.mount());
    } else {
      // Counts from the event on, not from when the call returns. What the step does afterwards
      // (raise a recovery point) is seen by other steps at once, so they must find it true at once.
      file.content().sync(scheduler.eventNanos(), scheduler.eventNanos());
    }
  }

  /// Takes the device's time, and makes nothing durable.
  void writeBack(VirtualFile file, long bytes) throws IOException {
    onMount(file.mount());
    scheduler.elapse(faults.writeBackNanos(bytes));
  }
}

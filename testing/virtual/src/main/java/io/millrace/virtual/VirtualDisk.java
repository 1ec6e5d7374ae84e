package io.millrace.virtual;

import io.millrace.runtime.Clock;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.FileLimitException;
import io.millrace.runtime.Volume;
import io.millrace.runtime.cache.WriteRing;
import io.millrace.virtual.DiskFaults.Operation;
import io.millrace.virtual.Entries.Directory;
import io.millrace.virtual.Entries.Inode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The disk of one machine; outlives its incarnations. Paths are taken from the root, whether they
/// are absolute or not.
public final class VirtualDisk implements Disk {

  /// Ends the node that runs, with or without its power.
  interface Crasher {
    void crash(boolean power);
  }

  /// Sees what the running process reads, writes and syncs, on the thread that asks for it.
  public interface Witness {
    /// @param bytes to be read or written, 0 for a sync
    void on(Operation kind, Path path, int bytes);
  }

  private static final Set<String> DEFERRABLE = Set.of("truncate", "delete", "rename");

  private Witness witness = (_, _, _) -> {};

  private final String name;
  private final Scheduler scheduler;
  private final Clock clock;
  private final Crasher crasher;
  private final RandomGenerator losses;
  private final DiskFaults faults;
  private final Entries entries = new Entries();
  private final TreeSet<Path> locks = new TreeSet<>();
  private final CRC32C crc = new CRC32C();
  private final List<VirtualFile> handles = new ArrayList<>();

  /// A subdirectory precedes its parent.
  private @Nullable WriteRing writeRing;

  private final Map<Path, VirtualMonitor> monitors = new TreeMap<>(Comparator.reverseOrder());

  private int mount;
  private boolean mounted;
  private int boots = 1;
  private int volumeMounts = 1;
  private long usedBytes;
  private boolean hasCreationTimes;
  private @Nullable ColdFiles cold;

  VirtualDisk(
      String name, Scheduler scheduler, Clock clock, VirtualEntropy entropy, Crasher crasher) {
    this.name = name;
    this.scheduler = scheduler;
    this.clock = clock;
    this.crasher = crasher;
    this.losses = entropy.stream("disk losses");
    this.faults = new DiskFaults(entropy.stream("disk faults"), entropy.stream("disk latencies"));
  }

  /// What goes wrong with it.
  public DiskFaults faults() {
    return faults;
  }

  /// Who sees all operations from now on.
  public void witness(Witness by) {
    witness = by;
  }

  /// Damages the file for good: one bit, counted from the file's beginning.
  public void flipBit(Path path, long bit) throws IOException {
    entries.file(path).flipBit(bit);
  }

  /// Removes these files from the page cache, and returns all others to it.
  ///
  /// @param loadNanos how long their first read takes, if it must not block its loop
  public void evict(List<Path> files, long loadNanos) {
    cold = new ColdFiles(scheduler, files, loadNanos);
  }

  // For who looks at it from outside: takes no time and leaves no trace.

  /// All files below a directory, in order; none when it is not there.
  public List<Path> filesBelow(Path directory) {
    return entries.filesBelow(directory);
  }

  /// A file's bytes as the page cache has them; empty when there is no such file.
  public byte[] peek(Path path) {
    if (entries.find(path) instanceof FileContent file) {
      ByteBuffer content = ByteBuffer.allocate(file.size());
      file.read(content, 0);
      return content.array();
    }
    return new byte[0];
  }

  /// Some of a file's bytes as the page cache has them; fewer where it ends before.
  public byte[] peek(Path path, int position, int length) {
    if (entries.find(path) instanceof FileContent file && position < file.size()) {
      ByteBuffer content = ByteBuffer.allocate(Math.min(length, file.size() - position));
      file.read(content, position);
      return content.array();
    }
    return new byte[0];
  }

  /// How many of a file's first bytes survive a power failure for certain; all of them as long as
  /// nothing waits for a sync.
  public int safeBytes(Path path) {
    return entries.find(path) instanceof FileContent file ? file.safeSize(scheduler.now()) : 0;
  }

  /// The files that the running process has open.
  List<Holdings.HeldFile> held() {
    return handles.stream()
        .map(file ->
            new Holdings.HeldFile(
                file.path(), file.references(), file.content().equals(entries.find(file.path()))))
        .toList();
  }

  // Life and death.

  void mount() {
    mount++;
    mounted = true;
  }

  /// The process has ended: its handles and locks are gone, and files that only they kept.
  void processEnded() {
    mounted = false;
    locks.clear();
    monitors.clear();
    handles.clear();
    recount();
  }

  /// The power has failed.
  void powerLost() {
    boots++;
    loseCache();
    processEnded();
  }

  /// The device fails for a moment and is mounted again: what was not synced is gone in part, and
  /// the machine runs on. No process may run.
  public void remount() {
    requireNoProcess();
    scheduler.trace().add(scheduler.now(), name, "remount disk", 0);
    loseCache();
    recount();
  }

  private void loseCache() {
    volumeMounts++;
    entries.losePower(losses);
    for (FileContent file : entries.files()) {
      file.losePower(scheduler.now(), losses);
    }
  }

  private void requireNoProcess() {
    if (mounted) {
      throw new IllegalStateException("a process uses the disk of " + name);
    }
  }

  /// The device is gone with all that was on it; another one, empty, takes its place. No process
  /// may run.
  public void lose() {
    requireNoProcess();
    scheduler.trace().add(scheduler.now(), name, "lose disk", 0);
    entries.clear();
    recount();
  }

  /// Copies all files. Takes no time and leaves no trace.
  public DiskSnapshot snapshot() {
    return new DiskSnapshot(entries);
  }

  /// Durably replaces a file or directory with its state in a snapshot of any disk. No file may be
  /// open.
  public void restore(DiskSnapshot snapshot, Path path) {
    if (!handles.isEmpty()) {
      throw new IllegalStateException("a process has open files on the disk of " + name);
    }
    scheduler.trace().add(scheduler.now(), name, "restore", path.toString().hashCode());
    snapshot.restore(entries, path);
    recount();
  }

  /// Restores the whole disk as a copy tool does, which cannot preserve creation times.
  ///
  /// @param inPlace whether existing files are overwritten, and so keep their creation times
  public void restoreFiles(DiskSnapshot snapshot, boolean inPlace) throws IOException {
    Path root = Path.of("/");
    Map<Path, Long> kept = new TreeMap<>();
    if (inPlace) {
      for (Path file : filesBelow(root)) {
        kept.put(file, entries.file(file).createdMs);
      }
    }
    restore(snapshot, root);
    for (Path file : filesBelow(root)) {
      entries.file(file).createdMs = kept.getOrDefault(file, clock.wallMs());
    }
  }

  /// By default, the disk is a file system without creation times.
  public void enableCreationTimes() {
    hasCreationTimes = true;
  }

  private void recount() {
    usedBytes = 0;
    entries.files().forEach(file -> file.keepers = 0);
    for (FileContent file : entries.files()) {
      if (file.keepers++ == 0) {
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
        && equals(loop.node().disk());
  }

  /// Every operation begins here: it is traced, takes its time, and may fail or be the node's last.
  private void begin(Operation kind, Path path, String what, long detail) throws IOException {
    begin(kind, path, what, detail, () -> {});
  }

  /// @param partly what a crash in the middle leaves of the operation
  private void begin(Operation kind, Path path, String what, long detail, Runnable partly)
      throws IOException {
    onMount(mount);
    long which = (long) path.toString().hashCode() << 32;
    scheduler.trace().add(scheduler.now(), name, what, which ^ detail);
    if (faults.crashIsDue()) {
      partly.run();
      crasher.crash(faults.takeCrash() == Crash.POWER);
      throw new NodeCrashed(name);
    }
    long nanos = faults.nanos(kind, scheduler.now());
    elapse(kind, path, what, nanos + faults.hangNanos(path, scheduler.now() + nanos));
    faults.check(kind, path);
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

  @Override
  public DiskMonitor monitor(Path directory, DiskMonitor.Owner owner) {
    return monitors.computeIfAbsent(
        directory, _ -> new VirtualMonitor(directory, scheduler, faults));
  }

  // Handles.

  @Override
  public DiskFile open(Path path) throws IOException {
    beginOpen(path, 0);
    Directory parent = entries.parent(path);
    Inode inode = parent.now.get(Entries.fileName(path));
    if (inode == null) {
      FileContent created = new FileContent();
      created.modifiedMs = clock.wallMs();
      created.createdMs = created.modifiedMs;
      created.keepers = 1;
      entries.link(parent, Entries.fileName(path), created);
      return handle(created, path, true);
    }
    return handle(Entries.asFile(inode, path), path, true);
  }

  @Override
  public DiskFile openForRead(Path path) throws IOException {
    beginOpen(path, 1);
    return handle(entries.file(path), path, false);
  }

  private void beginOpen(Path path, int detail) throws IOException {
    begin(Operation.ENTRY, path, "open", detail);
    if (handles.size() >= faults.openFileLimit()) {
      throw new FileLimitException(path, null);
    }
  }

  private VirtualFile handle(FileContent content, Path path, boolean writable) {
    content.keepers++;
    VirtualFile file = new VirtualFile(this, content, path, writable, mount);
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
      dropped(file.content());
    }
  }

  /// A handle or an entry does not keep the file any more.
  private void dropped(FileContent content) {
    content.keepers--;
    if (content.keepers == 0) {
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
        () -> store(file.content(), src, faults.partOf(length), position));
    long growth = Math.max(0, position + length - file.content().size());
    long room = faults.isFull(file.path()) ? 0 : faults.capacityBytes() - usedBytes;
    if (growth > room) {
      int fits = (int) Math.max(0, length - (growth - room));
      store(file.content(), src, faults.partOf(fits), position);
      throw new DiskFullException(file.path(), null);
    }
    store(file.content(), src, length, position);
  }

  private void store(FileContent content, ByteBuffer src, int length, long position) {
    int before = content.size();
    content.write(src, length, position);
    content.modifiedMs = clock.wallMs();
    usedBytes += content.size() - before;
  }

  void truncate(VirtualFile file, long size) throws IOException {
    onMount(file.mount());
    begin(Operation.WRITE, file.path(), "truncate", size);
    int before = file.content().size();
    file.content().truncate(size);
    file.content().modifiedMs = clock.wallMs();
    usedBytes += file.content().size() - before;
  }

  void sync(VirtualFile file) throws IOException {
    onMount(file.mount());
    witness.on(Operation.SYNC, file.path(), 0);
    long begun = scheduler.now();
    begin(Operation.SYNC, file.path(), "sync", 0);
    if (faults.losesPages(file.path())) {
      file.content().loseDirtyPages();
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

  // Names.

  @Override
  public boolean exists(Path path) {
    onMount(mount);
    return entries.find(path) != null;
  }

  @Override
  public boolean isDirectory(Path path) {
    onMount(mount);
    return entries.find(path) instanceof Directory;
  }

  @Override
  public long size(Path path) throws IOException {
    begin(Operation.ENTRY, path, "size", 0);
    return entries.file(path).size();
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    begin(Operation.ENTRY, directory, "list", 0);
    return List.copyOf(entries.directory(directory).now.keySet());
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    begin(Operation.ENTRY, directory, "mkdirs", 0);
    Directory at = entries.root();
    for (Path element : directory.normalize()) {
      String entry = element.toString();
      Inode next = at.now.get(entry);
      if (next == null) {
        next = new Directory();
        entries.link(at, entry, next);
      }
      if (!(next instanceof Directory below)) {
        throw new FileAlreadyExistsException(directory.toString());
      }
      at = below;
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    begin(Operation.ENTRY, path, "delete", 0);
    Inode inode = entries.find(path);
    if (inode == null) {
      return;
    }
    if (inode instanceof Directory directory && !directory.now.isEmpty()) {
      throw new IOException("cannot delete " + path + ": the directory is not empty");
    }
    entries.unlink(entries.parent(path), Entries.fileName(path));
    if (inode instanceof FileContent file) {
      dropped(file);
    }
  }

  @Override
  public void deleteTree(Path directory) throws IOException {
    if (isDirectory(directory)) {
      for (String entry : list(directory)) {
        deleteTree(directory.resolve(entry));
      }
    }
    delete(directory);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    begin(Operation.ENTRY, from, "rename", to.toString().hashCode());
    Inode moved = entries.get(from);
    Inode replaced = entries.find(to);
    if (replaced instanceof Directory directory && !directory.now.isEmpty()) {
      throw new IOException("cannot rename " + from + " to " + to + ": it is not empty");
    }
    entries.move(
        entries.parent(from),
        Entries.fileName(from),
        entries.parent(to),
        Entries.fileName(to),
        moved);
    if (replaced instanceof FileContent file && !replaced.equals(moved)) {
      dropped(file);
    }
  }

  @Override
  public void link(Path existing, Path name) throws IOException {
    begin(Operation.ENTRY, existing, "link", name.toString().hashCode());
    FileContent file = entries.file(existing);
    if (entries.find(name) != null) {
      throw new FileAlreadyExistsException(name.toString());
    }
    entries.link(entries.parent(name), Entries.fileName(name), file);
    file.keepers++;
  }

  @Override
  public boolean isShared(Path path) {
    onMount(mount);
    return entries.find(path) instanceof FileContent file
        && Collections.frequency(entries.files(), file) > 1;
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    witness.on(Operation.SYNC, directory, 0);
    begin(Operation.SYNC, directory, "sync directory", 0);
    entries.sync(entries.directory(directory));
  }

  @Override
  public @Nullable Volume volumeToSync(Path directory, int files) {
    return files < faults.volumeSyncFiles()
        ? null
        : new Volume() {
          @Override
          public boolean holds(Path folder) {
            return true;
          }

          @Override
          public boolean sync() {
            return syncVolume(directory);
          }
        };
  }

  private boolean syncVolume(Path directory) {
    witness.on(Operation.SYNC, directory, 0);
    try {
      begin(Operation.SYNC, directory, "sync volume", 0);
    } catch (IOException e) {
      return false;
    }
    entries.syncAll();
    entries.files().forEach(file -> file.sync(scheduler.eventNanos(), scheduler.eventNanos()));
    return entries.files().stream().noneMatch(FileContent::hasLostPages);
  }

  // Small files, attributes, the volume.

  @Override
  public byte[] read(Path path) throws IOException {
    VirtualFile file = (VirtualFile) openForRead(path);
    try {
      ByteBuffer content = ByteBuffer.allocate(file.content().size());
      read(file, content, 0);
      return content.array();
    } finally {
      file.release();
    }
  }

  @Override
  public void replace(Path path, byte[] content) throws IOException {
    Path temporary = path.resolveSibling(path.getFileName() + ".tmp");
    DiskFile file = open(temporary);
    try {
      file.truncate(0);
      file.write(ByteBuffer.wrap(content), 0);
      file.sync();
    } catch (DiskFullException e) {
      delete(temporary);
      throw e;
    } finally {
      file.release();
    }
    rename(temporary, path);
    Path parent = path.normalize().getParent();
    syncDirectory(parent == null ? Path.of("/") : parent);
  }

  @Override
  public long lastModifiedMs(Path path) throws IOException {
    begin(Operation.ENTRY, path, "modified", 0);
    return entries.file(path).modifiedMs;
  }

  @Override
  public long createdMs(Path path) throws IOException {
    if (!hasCreationTimes) {
      return Disk.super.createdMs(path);
    }
    begin(Operation.ENTRY, path, "created", 0);
    return entries.file(path).createdMs;
  }

  @Override
  public void setLastModifiedMs(Path path, long ms) throws IOException {
    begin(Operation.ENTRY, path, "set modified", ms);
    entries.file(path).modifiedMs = ms;
  }

  @Override
  public long usableBytes(Path path) {
    onMount(mount);
    return faults.isFull(path) ? 0 : Math.max(0, faults.capacityBytes() - usedBytes);
  }

  @Override
  public long totalBytes(Path path) {
    onMount(mount);
    return faults.capacityBytes();
  }

  @Override
  public long openFileLimit() {
    return faults.openFileLimit();
  }

  @Override
  public long dirtyLimit() {
    return faults.dirtyLimit();
  }

  @Override
  public String bootId() {
    return name + " boot " + boots;
  }

  @Override
  public Set<String> volumes(Path directory) {
    return Set.of(name + " mount " + volumeMounts);
  }

  @Override
  public AutoCloseable lock(Path lockFile) throws IOException {
    open(lockFile).release();
    Path key = lockFile.normalize();
    if (!locks.add(key)) {
      throw new IOException(lockFile + " is locked: another process uses this directory");
    }
    int ofMount = mount;
    return () -> {
      if (ofMount == mount) {
        locks.remove(key);
      }
    };
  }
}

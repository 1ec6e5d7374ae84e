package io.millrace.virtual;

import io.millrace.runtime.Clock;
import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.FileCopies;
import io.millrace.runtime.Volume;
import io.millrace.virtual.DiskFaults.Operation;
import io.millrace.virtual.Entries.Directory;
import io.millrace.virtual.Entries.Inode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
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

  private static final Path ROOT = Path.of("/");

  private final String name;
  private final Scheduler scheduler;
  private final Clock clock;
  private final RandomGenerator losses;
  private final DiskFaults faults;
  private final Entries entries = new Entries();
  private final DiskIo io;
  private final TreeSet<Path> locks = new TreeSet<>();

  private int boots = 1;
  private int volumeMounts = 1;
  private boolean hasCreationTimes;

  VirtualDisk(
      String name, Scheduler scheduler, Clock clock, VirtualEntropy entropy, Crasher crasher) {
    this.name = name;
    this.scheduler = scheduler;
    this.clock = clock;

    this.losses = entropy.stream("disk losses");
    this.faults = new DiskFaults(entropy.stream("disk faults"), entropy.stream("disk latencies"));
    this.io =
        new DiskIo(
            name, scheduler, clock, crasher, faults, entries, this::onChange, this::onFailure);
  }

  /// The name of its machine.
  public String name() {
    return name;
  }

  /// Announces a change that the node does not make to the [DiskObserver]s.
  ///
  /// @return to be run after the change
  public Runnable beforeDamage() {
    List<Runnable> ends =
        scheduler.diskObservers.stream().map(it -> it.beforeDamage(this)).toList();
    return () -> ends.forEach(Runnable::run);
  }

  private void damage(String cause, Path path, Runnable change) {
    Runnable end = beforeDamage();
    change.run();
    onChange(cause, path);
    end.run();
  }

  private void onFailure(Path path) {
    scheduler.diskObservers.forEach(it -> it.onFailure(this, path));
  }

  private void onChange(String operation, Path... paths) {
    for (DiskObserver observer : scheduler.diskObservers) {
      observer.onChange(this, operation, List.of(paths));
    }
  }

  DiskIo io() {
    return io;
  }

  /// What goes wrong with it.
  public DiskFaults faults() {
    return faults;
  }

  /// Who sees all operations from now on.
  public void witness(Witness by) {
    io.witness(by);
  }

  /// Damages the file for good: one bit, counted from the file's beginning.
  public void flipBit(Path path, long bit) throws IOException {
    FileContent file = entries.file(path);
    damage("bit flip", path, () -> file.flipBit(bit));
  }

  /// Removes these files from the page cache, and returns all others to it.
  ///
  /// @param loadNanos how long their first read takes, if it must not block its loop
  public void evict(List<Path> files, long loadNanos) {
    io.evict(files, loadNanos);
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
    return io.handles().stream()
        .map(file ->
            new Holdings.HeldFile(
                file.path(), file.references(), file.content().equals(entries.find(file.path()))))
        .toList();
  }

  /// The kernel writes some folders to the device, with their names and all their files. Takes no
  /// time and leaves no trace.
  ///
  /// @param folders selects them by name
  public void writeBack(Predicate<String> folders) {
    for (Path file : filesBelow(ROOT)) {
      for (int depth = 1; depth < file.getNameCount(); depth++) {
        if (folders.test(file.getName(depth - 1).toString())) {
          writeBack(file, ROOT.resolve(file.subpath(0, depth)));
        }
      }
    }
  }

  private void writeBack(Path file, Path folder) {
    for (Path path = file; path != null && path.startsWith(folder); path = path.getParent()) {
      if (entries.find(path.resolve("..").normalize()) instanceof Directory parent) {
        entries.sync(parent);
      }
    }
    if (entries.find(file) instanceof FileContent content) {
      content.sync(scheduler.now(), scheduler.now());
    }
  }

  // Life and death.

  void mount() {
    io.mount();
  }

  /// The process has ended: its handles and locks are gone, and files that only they kept.
  void processEnded() {
    locks.clear();
    io.unmount();
  }

  /// The power has failed.
  void powerLost() {
    boots++;
    damage("power failure", ROOT, this::loseCache);
    processEnded();
  }

  /// The device fails for a moment and is mounted again: what was not synced is gone in part, and
  /// the machine runs on. No process may run.
  public void remount() {
    io.requireNoProcess();
    scheduler.trace().add(scheduler.now(), name, "remount disk", 0);
    damage("remount", ROOT, this::loseCache);
    io.recount();
  }

  private void loseCache() {
    volumeMounts++;
    entries.losePower(losses);
    for (FileContent file : entries.files()) {
      file.losePower(scheduler.now(), losses);
    }
  }

  /// The device is gone with all that was on it; another one, empty, takes its place. No process
  /// may run.
  public void lose() {
    io.requireNoProcess();
    scheduler.trace().add(scheduler.now(), name, "lose disk", 0);
    damage("disk loss", ROOT, entries::clear);
    io.recount();
  }

  /// Copies all files. Takes no time and leaves no trace.
  public DiskSnapshot snapshot() {
    return new DiskSnapshot(entries);
  }

  /// Durably replaces a file or directory with its state in a snapshot of any disk. No file may be
  /// open.
  public void restore(DiskSnapshot snapshot, Path path) {
    if (!io.handles().isEmpty()) {
      throw new IllegalStateException("a process has open files on the disk of " + name);
    }
    scheduler.trace().add(scheduler.now(), name, "restore", path.toString().hashCode());
    damage("restore of a backup", path, () -> snapshot.restore(entries, path));
    io.recount();
  }

  /// Restores the whole disk as a copy tool does, which cannot preserve creation times.
  ///
  /// @param inPlace whether existing files are overwritten, and so keep their creation times
  public void restoreFiles(DiskSnapshot snapshot, boolean inPlace) throws IOException {

    Map<Path, Long> kept = new TreeMap<>();
    if (inPlace) {
      for (Path file : filesBelow(ROOT)) {
        kept.put(file, entries.file(file).createdMs);
      }
    }
    restore(snapshot, ROOT);
    for (Path file : filesBelow(ROOT)) {
      entries.file(file).createdMs = kept.getOrDefault(file, clock.wallMs());
    }
  }

  /// By default, the disk is a file system without creation times.
  public void enableCreationTimes() {
    hasCreationTimes = true;
  }

  @Override
  public DiskMonitor monitor(Path directory, DiskMonitor.Owner owner) {
    return io.monitor(directory);
  }

  // Handles.

  @Override
  public DiskFile open(Path path) throws IOException {
    FileCopies.unshare(this, path);
    return open(path, VirtualFile.Access.WRITE);
  }

  @Override
  public DiskFile openInPlace(Path path) throws IOException {
    return open(path, VirtualFile.Access.WRITE_SHARED);
  }

  private DiskFile open(Path path, VirtualFile.Access access) throws IOException {
    io.beginOpen(path, 0);
    Directory parent = entries.parent(path);
    Inode inode = parent.now.get(Entries.fileName(path));
    if (inode == null) {
      FileContent created = new FileContent();
      created.modifiedMs = clock.wallMs();
      created.createdMs = created.modifiedMs;
      created.names = 1;
      entries.link(parent, Entries.fileName(path), created);
      return io.handle(created, path, access);
    }
    return io.handle(Entries.asFile(inode, path), path, access);
  }

  @Override
  public DiskFile openForRead(Path path) throws IOException {
    io.beginOpen(path, 1);
    return io.handle(entries.file(path), path, VirtualFile.Access.READ);
  }

  // Names.

  @Override
  public boolean exists(Path path) {
    io.requireMounted();
    return entries.find(path) != null;
  }

  @Override
  public boolean isDirectory(Path path) {
    io.requireMounted();
    return entries.find(path) instanceof Directory;
  }

  @Override
  public long size(Path path) throws IOException {
    io.begin(Operation.ENTRY, path, "size", 0);
    return entries.file(path).size();
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    io.begin(Operation.ENTRY, directory, "list", 0);
    return List.copyOf(entries.directory(directory).now.keySet());
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    io.begin(Operation.ENTRY, directory, "mkdirs", 0);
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
    io.begin(Operation.ENTRY, path, "delete", 0);
    Inode inode = entries.find(path);
    if (inode == null) {
      return;
    }
    if (inode instanceof Directory directory && !directory.now.isEmpty()) {
      throw new IOException("cannot delete " + path + ": the directory is not empty");
    }
    entries.unlink(entries.parent(path), Entries.fileName(path));
    if (inode instanceof FileContent file) {
      io.unlinked(file);
    }
    onChange("delete", path);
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
    io.begin(Operation.ENTRY, from, "rename", to.toString().hashCode());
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
      io.unlinked(file);
    }
    onChange("rename", from, to);
  }

  @Override
  public void link(Path existing, Path name) throws IOException {
    io.begin(Operation.ENTRY, existing, "link", name.toString().hashCode());
    FileContent file = entries.file(existing);
    if (entries.find(name) != null) {
      throw new FileAlreadyExistsException(name.toString());
    }
    entries.link(entries.parent(name), Entries.fileName(name), file);
    file.names++;
    onChange("link", name);
  }

  @Override
  public boolean isShared(Path path) {
    io.requireMounted();
    return entries.find(path) instanceof FileContent file && file.names > 1;
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    io.witness().on(Operation.SYNC, directory, 0);
    io.begin(Operation.SYNC, directory, "sync directory", 0);
    entries.sync(entries.directory(directory));
  }

  /// Takes the time of one sync. It begins at the end, in case a caller relies on its order.
  @Override
  public void syncConcurrently(List<Path> paths) throws IOException {
    boolean overlaps = false;
    for (Path path : paths.reversed()) {
      if (entries.find(path) instanceof FileContent) {
        DiskFile file = openForRead(path);
        try {
          io.overlapNextCall(overlaps);
          file.sync();
        } finally {
          file.release();
        }
        overlaps = true;
      } else if (entries.find(path) != null) {
        io.overlapNextCall(overlaps);
        syncDirectory(path);
        overlaps = true;
      }
    }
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
    io.witness().on(Operation.SYNC, directory, 0);
    try {
      io.begin(Operation.SYNC, directory, "sync volume", 0);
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
      io.read(file, content, 0);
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
    io.begin(Operation.ENTRY, path, "modified", 0);
    return entries.file(path).modifiedMs;
  }

  @Override
  public long createdMs(Path path) throws IOException {
    if (!hasCreationTimes) {
      return Disk.super.createdMs(path);
    }
    io.begin(Operation.ENTRY, path, "created", 0);
    return entries.file(path).createdMs;
  }

  @Override
  public void setLastModifiedMs(Path path, long ms) throws IOException {
    io.begin(Operation.ENTRY, path, "set modified", ms);
    entries.file(path).modifiedMs = ms;
  }

  @Override
  public long usableBytes(Path path) {
    io.requireMounted();
    if (faults.capacityBytes(path) instanceof Long capacity) {
      return Math.max(
          0, capacity - filesBelow(path).stream().mapToLong(it -> peek(it).length).sum());
    }
    return faults.isFull(path)
        ? 0
        : Math.clamp(faults.capacityBytes() - io.usedBytes(), 0, faults.maxFreeBytes());
  }

  @Override
  public long totalBytes(Path path) {
    io.requireMounted();
    return faults.capacityBytes(path) instanceof Long capacity ? capacity : faults.capacityBytes();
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
    int ofMount = io.currentMount();
    return () -> {
      if (ofMount == io.currentMount()) {
        locks.remove(key);
      }
    };
  }
}

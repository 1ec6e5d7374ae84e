package io.millrace.runtime.real.stall;

import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.DiskMonitor;
import io.millrace.runtime.Volume;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/// Routes the calls below each monitored directory through its [Device].
public final class MonitoredDisk implements Disk {
  private final Disk disk;
  private final Watchdog watchdog;
  private final Executor coldReaders;
  private final Runnable onStuckThreads;

  /// The deepest directory comes first.
  private final List<Device> devices = new CopyOnWriteArrayList<>();

  /// @param onStuckThreads runs periodically while a call hangs
  public MonitoredDisk(
      Disk disk, Watchdog watchdog, Executor coldReaders, Runnable onStuckThreads) {
    this.disk = disk;
    this.watchdog = watchdog;
    this.coldReaders = coldReaders;
    this.onStuckThreads = onStuckThreads;
  }

  @Override
  public DiskMonitor monitor(Path directory, DiskMonitor.Owner owner) {
    var device = new Device(directory, owner, watchdog, onStuckThreads);
    devices.addFirst(device);
    devices.sort(Comparator.comparingInt(each -> -each.directory().getNameCount()));
    return device;
  }

  @Override
  public boolean isDelayingLoops() {
    return watchdog.isDelayingLoops();
  }

  @Override
  public <T> T runTogether(Path folder, Calls<T> calls) throws IOException {
    Device device = deviceOf(folder);
    return device == null || !device.mayWait()
        ? calls.run()
        : device.callOnWorker(folder, calls::run);
  }

  @Override
  public void acquire(Lock lock, Path path) throws IOException {
    Device device = deviceOf(path);
    if (device == null) {
      lock.lock();
    } else {
      device.lock(lock, path);
    }
  }

  private @Nullable Device deviceOf(Path path) {
    for (Device device : devices) {
      if (path.startsWith(device.directory())) {
        return device;
      }
    }
    return null;
  }

  private <T> T call(CallKind kind, Path path, DiskAction<T> action) throws IOException {
    Device device = deviceOf(path);
    return device == null ? action.run() : device.call(kind, path, action);
  }

  private void run(CallKind kind, Path path, DiskAction.Command command) throws IOException {
    call(kind, path, command);
  }

  private void runOrDefer(CallKind kind, Path path, DiskAction.Command command) throws IOException {
    Device device = deviceOf(path);
    if (device == null) {
      command.execute();
    } else {
      device.runOrDefer(kind, path, command);
    }
  }

  private DiskFile opened(Path path, DiskAction<DiskFile> open) throws IOException {
    Device device = deviceOf(path);
    return device == null
        ? open.run()
        : new MonitoredFile(device.call(CallKind.ENTRY, path, open), device, coldReaders);
  }

  /// A file is never reported missing because its disk hangs.
  private boolean trueIfUnknown(Path path, DiskAction<Boolean> test) {
    try {
      return call(CallKind.ENTRY, path, test);
    } catch (IOException _) {
      return true;
    }
  }

  @Override
  public DiskFile open(Path path) throws IOException {
    return opened(path, () -> disk.open(path));
  }

  @Override
  public DiskFile openInPlace(Path path) throws IOException {
    return opened(path, () -> disk.openInPlace(path));
  }

  @Override
  public DiskFile openForRead(Path path) throws IOException {
    return opened(path, () -> disk.openForRead(path));
  }

  @Override
  public boolean exists(Path path) {
    return trueIfUnknown(path, () -> disk.exists(path));
  }

  @Override
  public boolean isDirectory(Path path) {
    return trueIfUnknown(path, () -> disk.isDirectory(path));
  }

  @Override
  public @Nullable Volume volumeToSync(Path directory, int files) {
    Volume volume = disk.volumeToSync(directory, files);
    return volume == null
        ? null
        : new Volume() {
          @Override
          public boolean holds(Path folder) {
            return volume.holds(folder);
          }

          @Override
          public boolean sync() {
            try {
              return call(CallKind.SYNC, directory, volume::sync);
            } catch (IOException _) {
              return false;
            }
          }
        };
  }

  @Override
  public void overwrite(Path path, byte[] content) throws IOException {
    run(CallKind.ENTRY, path, () -> disk.overwrite(path, content));
  }

  @Override
  public long size(Path path) throws IOException {
    return call(CallKind.ENTRY, path, () -> disk.size(path));
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return call(CallKind.ENTRY, directory, () -> disk.list(directory));
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    run(CallKind.ENTRY, directory, () -> disk.createDirectories(directory));
  }

  @Override
  public void delete(Path path) throws IOException {
    runOrDefer(CallKind.REMOVAL, path, () -> disk.delete(path));
  }

  @Override
  public void deleteTree(Path directory) throws IOException {
    runOrDefer(CallKind.BULK, directory, () -> disk.deleteTree(directory));
  }

  @Override
  public void deleteGradually(Path path, BooleanSupplier hurry) throws IOException {
    runOrDefer(CallKind.BULK, path, () -> disk.deleteGradually(path, hurry));
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    runOrDefer(CallKind.ENTRY, from, () -> disk.rename(from, to));
  }

  @Override
  public void link(Path existing, Path name) throws IOException {
    run(CallKind.REMOVAL, existing, () -> disk.link(existing, name));
  }

  @Override
  public boolean isShared(Path path) throws IOException {
    return call(CallKind.ENTRY, path, () -> disk.isShared(path));
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    run(CallKind.SYNC, directory, () -> disk.syncDirectory(directory));
  }

  @Override
  public void syncConcurrently(List<Path> paths) throws IOException {
    run(CallKind.SYNC, paths.getFirst(), () -> disk.syncConcurrently(paths));
  }

  @Override
  public byte[] read(Path path) throws IOException {
    return call(CallKind.ENTRY, path, () -> disk.read(path));
  }

  @Override
  public void replace(Path path, byte[] content) throws IOException {
    run(CallKind.SYNC, path, () -> disk.replace(path, content));
  }

  @Override
  public long lastModifiedMs(Path path) throws IOException {
    return call(CallKind.ENTRY, path, () -> disk.lastModifiedMs(path));
  }

  @Override
  public long createdMs(Path path) throws IOException {
    return call(CallKind.ENTRY, path, () -> disk.createdMs(path));
  }

  @Override
  public void setLastModifiedMs(Path path, long ms) throws IOException {
    run(CallKind.ENTRY, path, () -> disk.setLastModifiedMs(path, ms));
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    return call(CallKind.ENTRY, path, () -> disk.usableBytes(path));
  }

  @Override
  public long totalBytes(Path path) throws IOException {
    return call(CallKind.ENTRY, path, () -> disk.totalBytes(path));
  }

  @Override
  public long openFileLimit() {
    return disk.openFileLimit();
  }

  @Override
  public long dirtyLimit() {
    return disk.dirtyLimit();
  }

  @Override
  public @Nullable String bootId() {
    return disk.bootId();
  }

  @Override
  public Set<String> volumes(Path directory) {
    return disk.volumes(directory);
  }

  @Override
  public AutoCloseable lock(Path lockFile) throws IOException {
    return disk.lock(lockFile);
  }
}

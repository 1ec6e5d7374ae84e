package io.millrace.runtime.real.file;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.millrace.runtime.Disk;
import io.millrace.runtime.DiskFile;
import io.millrace.runtime.DiskFullException;
import io.millrace.runtime.FileCopies;
import io.millrace.runtime.FileLimitException;
import io.millrace.runtime.OpenFileShares;
import io.millrace.runtime.ShortageException;
import io.millrace.runtime.Volume;
import io.millrace.runtime.real.kernel.LibC;
import java.io.File;
import java.io.FileInputStream;
import java.io.FileNotFoundException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The machine's file systems.
public final class NioDisk implements Disk {

  private static final @Nullable String BOOT_ID = readBootId();
  private static final Volumes VOLUMES = new Volumes(Path.of("/sys"));

  private static final long OPEN_FILE_LIMIT = OpenFiles.limit();

  private static final boolean HAS_LINK_COUNTS =
      FileSystems.getDefault().supportedFileAttributeViews().contains("unix");

  private static final BooleanSupplier AT_ONCE = () -> true;

  private final OpenFiles openFiles;
  private final Descriptors descriptors;

  /// Lock files that this process holds.
  private static final Set<Path> LOCKED = ConcurrentHashMap.newKeySet();

  public NioDisk() {
    this(new OpenFileShares(OPEN_FILE_LIMIT).files(0));
  }

  /// @param descriptors how many its files may have together
  NioDisk(int descriptors) {
    this.descriptors = new Descriptors(descriptors);
    this.openFiles = this.descriptors.openFiles();
  }

  /// Closes idle files if sockets need their descriptors. Any thread.
  public void onOpenSockets(int count) {
    descriptors.resize(new OpenFileShares(OPEN_FILE_LIMIT).files(count));
  }

  @Override
  public DiskFile open(Path path) throws IOException {
    FileCopies.unshare(this, path);
    return openInPlace(path);
  }

  @Override
  public DiskFile openInPlace(Path path) throws IOException {
    return open(path, true, CREATE, READ, WRITE);
  }

  @Override
  public DiskFile openForRead(Path path) throws IOException {
    return open(path, false, READ);
  }

  private DiskFile open(Path path, boolean writable, OpenOption... options) throws IOException {
    FileChannel channel;
    try {
      channel = openFiles.open(() -> FileChannel.open(path, Set.of(options), FileModes.FILE));
    } catch (IOException e) {
      throw writable && !OpenFiles.areTooMany(e) && isFull(path, e, 0)
          ? new DiskFullException(path, e)
          : failed("cannot open", path, e);
    }
    try {
      return new NioFile(path, channel, writable, descriptors);
    } catch (IOException e) {
      channel.close();
      throw failed("cannot open", path, e);
    }
  }

  @Override
  public void overwrite(Path path, byte[] content) throws IOException {
    FileCopies.unshare(this, path);
    // Without a channel and its bookkeeping: each new partition makes three such files.
    try (FileOutputStream file = new FileOutputStream(path.toFile())) {
      file.write(content);
    } catch (IOException _) {
      // The channel tells a full disk and too many open files from other failures.
      Disk.super.overwrite(path, content);
    }
  }

  @Override
  public boolean exists(Path path) {
    return Files.exists(path);
  }

  @Override
  public boolean isDirectory(Path path) {
    return Files.isDirectory(path);
  }

  @Override
  public long size(Path path) throws IOException {
    try {
      return Files.size(path);
    } catch (IOException e) {
      throw failed("cannot read the size of", path, e);
    }
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    // One call for the whole directory, where a stream makes a path of every entry: a start lists
    // tens of thousands of folders.
    String[] names = directory.toFile().list();
    if (names != null) {
      Arrays.sort(names);
      return List.of(names);
    }
    // It says why not.
    try {
      return openFiles.briefly(() -> {
        try (Stream<Path> entries = Files.list(directory)) {
          return entries.map(entry -> String.valueOf(entry.getFileName())).sorted().toList();
        }
      });
    } catch (IOException e) {
      throw failed("cannot list", directory, e);
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    try {
      FileModes.createDirectories(directory);
    } catch (IOException e) {
      throw writeFailed("cannot create the directory", directory, e);
    }
  }

  @Override
  public void delete(Path path) throws IOException {
    delete(path, AT_ONCE);
  }

  private void delete(Path path, BooleanSupplier hurry) throws IOException {
    descriptors.pin(path);
    try {
      LargeDeletion.delete(path, hurry);
    } catch (DirectoryNotEmptyException e) {
      throw new IOException("cannot delete " + path + ": the directory is not empty", e);
    } catch (IOException e) {
      throw failed("cannot delete", path, e);
    }
  }

  @Override
  public void deleteTree(Path directory) throws IOException {
    deleteGradually(directory, AT_ONCE);
  }

  @Override
  public void deleteGradually(Path path, BooleanSupplier hurry) throws IOException {
    if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
      for (String name : list(path)) {
        deleteGradually(path.resolve(name), hurry);
      }
    }
    delete(path, hurry);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    descriptors.pin(from);
    descriptors.pin(to);
    try {
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw writeFailed("cannot rename to " + to + " from", from, e);
    }
  }

  @Override
  public void link(Path existing, Path name) throws IOException {
    try {
      if (!HAS_LINK_COUNTS || !tryLink(existing, name)) {
        Files.copy(existing, name);
      }
    } catch (IOException e) {
      throw writeFailed("cannot link " + existing + " as", name, e);
    }
  }

  private static boolean tryLink(Path existing, Path name) throws IOException {
    try {
      Files.createLink(name, existing);
      return true;
    } catch (UnsupportedOperationException | FileSystemException _) {
      return false;
    }
  }

  @Override
  public boolean isShared(Path path) throws IOException {
    try {
      // For a missing file, this check is much cheaper than the exception.
      return HAS_LINK_COUNTS
          && Files.isRegularFile(path)
          && (int) Files.getAttribute(path, "unix:nlink") > 1;
    } catch (NoSuchFileException _) {
      return false;
    }
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    if (System.getProperty("os.name").startsWith("Windows")) {
      return; // No such thing there: a directory cannot be opened, renames are journalled.
    }
    try {
      openFiles.briefly(() -> {
        try (FileChannel channel = FileChannel.open(directory, READ)) {
          channel.force(true);
          return directory;
        }
      });
    } catch (IOException e) {
      throw failed("cannot sync the directory", directory, e);
    }
  }

  @Override
  public void syncConcurrently(List<Path> paths) throws IOException {
    ConcurrentSyncs.run(this, paths);
  }

  @Override
  public @Nullable Volume volumeToSync(Path directory, int files) {
    try {
      return LinuxVolume.of(directory, files);
    } catch (IOException e) {
      return null; // The syncs of the files will say why.
    }
  }

  @Override
  public byte[] read(Path path) throws IOException {
    // Without the channel that `Files` makes for it: a start reads tens of thousands.
    try (FileInputStream file = new FileInputStream(path.toFile())) {
      return file.readAllBytes();
    } catch (FileNotFoundException _) {
      return readOrSayWhyNot(path);
    } catch (IOException e) {
      throw failed("cannot read", path, e);
    }
  }

  private byte[] readOrSayWhyNot(Path path) throws IOException {
    try {
      return openFiles.briefly(() -> Files.readAllBytes(path));
    } catch (IOException e) {
      throw failed("cannot read", path, e);
    }
  }

  @Override
  public void replace(Path path, byte[] content) throws IOException {
    try {
      replaceOnce(path, content);
    } catch (NoSuchFileException _) {
      // A cleanup of *.tmp may have removed the temporary file before the rename.
      replaceOnce(path, content);
    }
  }

  private void replaceOnce(Path path, byte[] content) throws IOException {
    Path temporary = path.resolveSibling(path.getFileName() + ".tmp");
    try {
      openFiles.briefly(() -> writeAndSync(temporary, content));
    } catch (IOException e) {
      Files.deleteIfExists(temporary);
      throw writeFailed("cannot write", temporary, e);
    }
    rename(temporary, path);
    Path parent = path.toAbsolutePath().getParent();
    if (parent != null) {
      syncDirectory(parent);
    }
  }

  private static Path writeAndSync(Path path, byte[] content) throws IOException {
    try (FileChannel channel =
        FileChannel.open(path, Set.of(CREATE, WRITE, TRUNCATE_EXISTING), FileModes.FILE)) {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
    return path;
  }

  @Override
  public long lastModifiedMs(Path path) throws IOException {
    try {
      return Files.getLastModifiedTime(path).toMillis();
    } catch (IOException e) {
      throw failed("cannot read the modification time of", path, e);
    }
  }

  @Override
  public void setLastModifiedMs(Path path, long ms) throws IOException {
    try {
      Files.setLastModifiedTime(path, FileTime.fromMillis(ms));
    } catch (IOException e) {
      throw failed("cannot set the modification time of", path, e);
    }
  }

  @Override
  public long usableBytes(Path path) throws IOException {
    try {
      return space(path, File::getUsableSpace);
    } catch (IOException e) {
      throw failed("cannot read the free space of", path, e);
    }
  }

  @Override
  public long totalBytes(Path path) throws IOException {
    try {
      return space(path, File::getTotalSpace);
    } catch (IOException e) {
      throw failed("cannot read the size of the volume of", path, e);
    }
  }

  /// Without a `FileStore`: that opens the list of mounts, and reports a lack of descriptors as a
  /// missing mount.
  private static long space(Path path, ToLongFunction<File> figure) throws IOException {
    long bytes = figure.applyAsLong(path.toFile());
    if (bytes == 0) {
      // Zero also stands for an error, which this call throws.
      Files.readAttributes(path, BasicFileAttributes.class);
    }
    return bytes;
  }

  @Override
  public long openFileLimit() {
    return OPEN_FILE_LIMIT;
  }

  @Override
  public long dirtyLimit() {
    return LibC.supported()
        ? new DirtyLimit(Path.of("/"), LibC.pageBytes()).bytes()
        : Long.MAX_VALUE;
  }

  @Override
  public long createdMs(Path path) throws IOException {
    return Files.readAttributes(path, BasicFileAttributes.class).creationTime().toMillis();
  }

  @Override
  public @Nullable String bootId() {
    return BOOT_ID;
  }

  @Override
  public Set<String> volumes(Path directory) {
    return VOLUMES.of(directory);
  }

  /// Linux draws it anew at every boot, the same for all containers of a machine.
  private static @Nullable String readBootId() {
    try {
      String id = Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).trim();
      return id.isEmpty() ? null : id;
    } catch (IOException e) {
      return null;
    }
  }

  @Override
  public AutoCloseable lock(Path lockFile) throws IOException {
    Path key = lockFile.toAbsolutePath().normalize();
    // The system's lock ends when any descriptor of the file is closed, so a second attempt of this
    // process must not even open it.
    if (!LOCKED.add(key)) {
      throw locked(lockFile);
    }
    try {
      return lockOnce(lockFile, key);
    } catch (IOException e) {
      LOCKED.remove(key);
      throw writeFailed("cannot lock", lockFile, e);
    }
  }

  private static AutoCloseable lockOnce(Path lockFile, Path key) throws IOException {
    FileChannel channel = FileChannel.open(lockFile, CREATE, WRITE);
    FileLock lock = null;
    try {
      lock = channel.tryLock();
    } finally {
      if (lock == null) {
        channel.close();
      }
    }
    if (lock == null) {
      throw locked(lockFile);
    }
    return () -> {
      channel.close();
      LOCKED.remove(key);
    };
  }

  private static FileSystemException locked(Path lockFile) {
    return new FileSystemException(
        lockFile.toString(), null, "locked: another process uses this directory");
  }

  /// Whether a failed write failed for want of space. Java hands on the system's text and not its
  /// number, so the system is asked what it says of a full volume, in whatever language. The volume
  /// is asked, too: other systems have other numbers.
  static boolean isFull(Path path, IOException cause, long bytes) {
    String message = String.valueOf(cause.getMessage());
    if (LibC.supported()
        && (message.contains(LibC.errorText(LibC.ENOSPC))
            || message.contains(LibC.errorText(LibC.EDQUOT)))) {
      return true;
    }
    try {
      Path existing = Files.exists(path) ? path : path.toAbsolutePath().getParent();
      return existing != null && Files.getFileStore(existing).getUsableSpace() < bytes;
    } catch (IOException e) {
      return false;
    }
  }

  private static IOException writeFailed(String what, Path path, IOException cause) {
    return !OpenFiles.areTooMany(cause) && isFull(path, cause, 1)
        ? new DiskFullException(path, cause)
        : failed(what, path, cause);
  }

  /// NIO's own exceptions name the path and tell the kind by their type; the others do not.
  static IOException failed(String what, Path path, IOException cause) {
    if (OpenFiles.areTooMany(cause)) {
      return new FileLimitException(path, cause);
    }
    return cause instanceof FileSystemException || cause instanceof ShortageException
        ? cause
        : new IOException(what + " " + path + ": " + cause, cause);
  }
}

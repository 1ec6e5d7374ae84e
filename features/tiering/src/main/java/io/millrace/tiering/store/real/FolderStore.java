package io.millrace.tiering.store.real;

import io.millrace.runtime.Disk;
import io.millrace.runtime.ObjectStore;
import io.millrace.runtime.ThreadBuffer;
import io.millrace.tiering.store.transfer.AlignedWrites;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;

/// Objects as files below a folder. A file is written beside its place, synced and renamed.
public final class FolderStore implements ObjectStore {
  private static final String UNFINISHED = ".tmp";
  private static final int CREATE_ATTEMPTS = 5;
  private static final ThreadBuffer CHUNK = ThreadBuffer.onHeap(AlignedWrites.BYTES);

  private final Path root;
  private final Disk disk;
  private final StoreThreads writers = StoreThreads.writers();
  private final StoreThreads readers = StoreThreads.readers();

  public FolderStore(Path root, Disk disk) {
    this.root = root;
    this.disk = disk;
  }

  @Override
  public void put(String key, long bytes, Supplier<InputStream> content, Answer<String> then) {
    writers.run(
        then,
        () -> {
          Path unfinished = path(key + UNFINISHED);
          try (FileChannel file = create(unfinished);
              InputStream source = content.get()) {
            copy(source, Channels.newOutputStream(file));
            file.force(false);
          } catch (IOException e) {
            disk.delete(unfinished);
            throw e;
          }
          disk.rename(unfinished, path(key));
          disk.syncDirectory(parent(unfinished));
          return key;
        });
  }

  @Override
  public <T> void get(
      String key, long position, long length, RangeReader<T> reader, Answer<T> then) {
    readers.run(
        then,
        () -> {
          try (FileChannel file = FileChannel.open(path(key))) {
            return reader.read(
                new YieldingStream(Channels.newInputStream(file.position(position))));
          }
        });
  }

  @Override
  public void list(String folder, Answer<List<Entry>> then) {
    readers.run(
        then,
        () -> {
          List<Entry> found = new ArrayList<>();
          collect(path(folder), found);
          found.sort(Comparator.comparing(Entry::key));
          return found;
        });
  }

  @Override
  public void folders(String folder, Answer<List<String>> then) {
    readers.run(
        then,
        () -> {
          Path parent = path(folder);
          try {
            return disk.list(parent).stream()
                .filter(name -> disk.isDirectory(parent.resolve(name)))
                .map(name -> folder + name + "/")
                .toList();
          } catch (NoSuchFileException _) {
            return List.of();
          }
        });
  }

  @Override
  public void delete(String key, Answer<String> then) {
    writers.run(
        then,
        () -> {
          disk.delete(path(key + UNFINISHED));
          disk.delete(path(key));
          try {
            for (Path folder = parent(path(key));
                !folder.equals(root) && !Files.isSymbolicLink(folder);
                folder = parent(folder)) {
              Files.deleteIfExists(folder);
            }
          } catch (DirectoryNotEmptyException _) {
            // A folder goes with its last object.
          }
          return key;
        });
  }

  @Override
  public void close() {
    writers.close();
    readers.close();
  }

  /// In writes of equal length, for the reason of [AlignedWrites].
  private static void copy(InputStream source, OutputStream file) throws IOException {
    byte[] chunk = CHUNK.take().array();
    for (int length; (length = source.readNBytes(chunk, 0, chunk.length)) > 0; ) {
      file.write(chunk, 0, length);
    }
  }

  /// Tries again where a deletion, perhaps another broker's, takes the empty folder away.
  private FileChannel create(Path file) throws IOException {
    for (int attempt = 1; ; attempt++) {
      try {
        createDurably(parent(file));
        return FileChannel.open(
            file,
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING);
      } catch (NoSuchFileException e) {
        if (attempt == CREATE_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  private synchronized void createDurably(Path folder) throws IOException {
    if (!disk.isDirectory(folder)) {
      createDurably(parent(folder));
      disk.createDirectories(folder);
      disk.syncDirectory(parent(folder));
    }
  }

  private void collect(Path path, List<Entry> found) throws IOException {
    try {
      if (disk.isDirectory(path)) {
        for (String name : disk.list(path)) {
          collect(path.resolve(name), found);
        }
      } else {
        found.add(new Entry(root.relativize(path).toString(), Files.size(path)));
      }
    } catch (NoSuchFileException _) {
      // Never written, or deleted meanwhile.
    }
  }

  private Path path(String key) throws IOException {
    Path path = root.resolve(key);
    if (!path.startsWith(root) || !path.equals(path.normalize())) {
      throw new IOException(key + " is not a valid object key");
    }
    return path;
  }

  private static Path parent(Path path) {
    return Objects.requireNonNull(path.getParent());
  }
}

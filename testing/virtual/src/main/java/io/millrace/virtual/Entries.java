package io.millrace.virtual;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// The directories of a disk: as they are now, and as they would be after a power failure.
///
/// Every change of an entry is remembered in order until its directory is synced. A power failure
/// keeps a random prefix of what is remembered, as a journalling file system does; the rest has not
/// happened. What POSIX promises and no more: syncing a file does not make its entry durable.
final class Entries {

  /// What an entry leads to.
  sealed interface Inode permits Directory, FileContent {}

  /// A directory: its entries now, and on the device.
  static final class Directory implements Inode {
    final TreeMap<String, Inode> now = new TreeMap<>();
    private final TreeMap<String, Inode> durable = new TreeMap<>();
  }

  /// A change that is not durable yet: entries set or, with a null inode, removed. Happens as a
  /// whole.
  private record Change(List<Entry> entries) {
    boolean touches(Directory directory) {
      for (Entry entry : entries) {
        if (entry.in.equals(directory)) {
          return true;
        }
      }
      return false;
    }

    void makeDurable() {
      for (Entry entry : entries) {
        set(entry.in.durable, entry.name, entry.inode);
      }
    }
  }

  private record Entry(Directory in, String name, @Nullable Inode inode) {}

  private final Directory root = new Directory();
  private final ArrayDeque<Change> changes = new ArrayDeque<>();

  /// Paths that were looked up since the last change. Probes ask for the same ones all the time.
  private final Map<Path, Inode> found = new HashMap<>();

  Directory root() {
    return root;
  }

  /// What a path leads to now, null where there is nothing.
  @Nullable Inode find(Path path) {
    return found.computeIfAbsent(path, this::walk);
  }

  /// As [#find], where something must be.
  Inode get(Path path) throws IOException {
    Inode inode = find(path);
    if (inode == null) {
      throw new NoSuchFileException(path.toString());
    }
    return inode;
  }

  FileContent file(Path path) throws IOException {
    return asFile(get(path), path);
  }

  static FileContent asFile(Inode inode, Path path) throws IOException {
    if (inode instanceof FileContent file) {
      return file;
    }
    throw new IOException(path + ": is a directory");
  }

  Directory directory(Path path) throws IOException {
    if (get(path) instanceof Directory directory) {
      return directory;
    }
    throw new NotDirectoryException(path.toString());
  }

  Directory parent(Path path) throws IOException {
    Path parent = path.normalize().getParent();
    if (parent == null) {
      return root;
    }
    if (find(parent) instanceof Directory directory) {
      return directory;
    }
    throw new NoSuchFileException(path.toString());
  }

  static String fileName(Path path) {
    return String.valueOf(path.normalize().getFileName());
  }

  List<FileContent> files() {
    List<FileContent> all = new ArrayList<>();
    collect(root, all);
    return all;
  }

  private static void collect(Directory directory, List<FileContent> into) {
    for (Inode inode : directory.now.values()) {
      switch (inode) {
        case Directory below -> collect(below, into);
        case FileContent file -> into.add(file);
      }
    }
  }

  /// In order; none when the directory is not there.
  List<Path> filesBelow(Path directory) {
    List<Path> paths = new ArrayList<>();
    if (find(directory) instanceof Directory top) {
      collectPaths(directory, top, paths);
    }
    return paths;
  }

  private static void collectPaths(Path at, Directory directory, List<Path> into) {
    directory.now.forEach((name, inode) -> {
      switch (inode) {
        case Directory below -> collectPaths(at.resolve(name), below, into);
        case FileContent _ -> into.add(at.resolve(name));
      }
    });
  }

  private @Nullable Inode walk(Path path) {
    Inode at = root;
    for (Path element : path.normalize()) {
      if (!(at instanceof Directory directory)) {
        return null;
      }
      String name = element.toString();
      at = name.isEmpty() ? at : directory.now.get(name);
    }
    return at;
  }

  private static void set(TreeMap<String, Inode> map, String name, @Nullable Inode inode) {
    if (inode == null) {
      map.remove(name);
    } else {
      map.put(name, inode);
    }
  }

  private void change(Entry... entries) {
    found.clear();
    for (Entry entry : entries) {
      set(entry.in.now, entry.name, entry.inode);
    }
    changes.add(new Change(List.of(entries)));
  }

  void link(Directory in, String name, Inode inode) {
    change(new Entry(in, name, inode));
  }

  void unlink(Directory in, String name) {
    change(new Entry(in, name, null));
  }

  void move(Directory from, String name, Directory to, String newName, Inode inode) {
    change(new Entry(from, name, null), new Entry(to, newName, inode));
  }

  /// Makes a directory's entries durable, and those of others that moved to it or from it.
  void sync(Directory directory) {
    List<Change> left = new ArrayList<>();
    for (Change change : changes) {
      if (change.touches(directory)) {
        change.makeDurable();
      } else {
        left.add(change);
      }
    }
    changes.clear();
    changes.addAll(left);
  }

  void syncAll() {
    changes.forEach(Change::makeDurable);
    changes.clear();
  }

  /// Durably makes the path what it is in `source`, or absent. Its parent must exist here.
  void copyFrom(Entries source, Path path) {
    Path parent = path.getParent();
    if (parent == null) {
      clear();
      source.root.now.forEach((name, inode) -> link(root, name, copy(inode)));
    } else if (find(parent) instanceof Directory directory) {
      Inode inode = source.find(path);
      change(new Entry(directory, fileName(path), inode == null ? null : copy(inode)));
    } else {
      throw new IllegalArgumentException(parent + " is not a directory");
    }
    syncAll();
  }

  private Inode copy(Inode inode) {
    return switch (inode) {
      case FileContent file -> file.durableCopy();
      case Directory directory -> {
        Directory copy = new Directory();
        directory.now.forEach((name, child) -> link(copy, name, copy(child)));
        yield copy;
      }
    };
  }

  /// Everything is gone.
  void clear() {
    found.clear();
    root.now.clear();
    root.durable.clear();
    changes.clear();
  }

  /// The power fails: the durable entries and some of the last changes remain.
  void losePower(RandomGenerator random) {
    int kept = changes.isEmpty() ? 0 : random.nextInt(changes.size() + 1);
    for (int i = 0; i < kept; i++) {
      changes.remove().makeDurable();
    }
    changes.clear();
    found.clear();
    recover(root);
  }

  private static void recover(Directory directory) {
    directory.now.clear();
    directory.now.putAll(directory.durable);
    for (Inode inode : directory.now.values()) {
      if (inode instanceof Directory below) {
        recover(below);
      }
    }
  }
}

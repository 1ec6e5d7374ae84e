package io.millrace.simulation.cluster;

import io.millrace.virtual.VirtualDisk;
import io.millrace.virtual.VirtualNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/// A change that an operator makes to a node's files. A power failure does not undo it.
@FunctionalInterface
public interface DiskChange {

  void apply(VirtualDisk disk) throws IOException;

  /// Must be called in a step of the machine.
  default void applyTo(VirtualNode machine) {
    Runnable end = machine.disk().beforeDamage();
    try {
      apply(machine.disk());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      end.run();
    }
  }

  /// Deletes a file or directory.
  static DiskChange delete(Path path) {
    return disk -> {
      disk.deleteTree(path);
      disk.syncDirectory(parent(path));
    };
  }

  /// Takes a directory away until [#mount].
  static DiskChange unmount(Path directory) {
    return move(directory, unmounted(directory));
  }

  /// Brings a directory back. Anything written to its path in the meantime disappears.
  static DiskChange mount(Path directory) {
    return move(unmounted(directory), directory);
  }

  /// Deletes all empty files and all `*.deleted`.
  static DiskChange cleanup() {
    return disk -> {
      Set<Path> folders = new TreeSet<>();
      for (Path file : disk.filesBelow(Path.of("/"))) {
        if (file.toString().endsWith(".deleted") || disk.peek(file, 0, 1).length == 0) {
          disk.delete(file);
          folders.add(parent(file));
        }
      }
      for (Path folder : folders) {
        disk.syncDirectory(folder);
      }
    };
  }

  /// Replaces whatever is at the destination.
  static DiskChange move(Path from, Path to) {
    return disk -> {
      disk.deleteTree(to);
      disk.rename(from, to);
      disk.syncDirectory(parent(to));
    };
  }

  private static Path unmounted(Path directory) {
    return directory.resolveSibling(".unmounted");
  }

  private static Path parent(Path path) {
    return Objects.requireNonNull(path.getParent());
  }
}

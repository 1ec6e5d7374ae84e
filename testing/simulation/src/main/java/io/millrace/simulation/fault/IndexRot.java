package io.millrace.simulation.fault;

import io.millrace.simulation.scenario.Fault;
import io.millrace.virtual.VirtualDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/// Bits that flip in the files that a node keeps beside its batches: indexes, checkpoints, leader
/// epochs, snapshots of producers. All can be made anew from the batches, which stay sound.
///
/// The metadata log's files are left alone: a node with corruption there does not start, and an
/// operator has it fetch them again, which the loss of a whole disk shows.
final class IndexRot {

  private static final List<String> KINDS =
      List.of(
          ".index",
          ".timeindex",
          ".snapshot",
          "leader-epoch-checkpoint",
          "recovery-point-offset-checkpoint",
          "replication-offset-checkpoint",
          "cleaner-offset-checkpoint");

  private IndexRot() {}

  /// Flips a bit in up to three files. While the node runs, it may have their content in memory and
  /// write them anew before it reads them again.
  ///
  /// @return what was done
  static List<String> corruption(VirtualDisk disk, Fault fault) {
    SplittableRandom random = new SplittableRandom(fault.detail() * 0x9e3779b97f4a7c15L);
    List<String> done = new ArrayList<>();
    for (int i = random.nextInt(3); i >= 0; i--) {
      String kind = KINDS.get(random.nextInt(KINDS.size()));
      List<Path> files =
          disk.filesBelow(Path.of("/")).stream()
              .filter(file -> file.toString().endsWith(kind))
              .filter(file -> !file.getName(1).toString().startsWith("__cluster_metadata"))
              .filter(file -> disk.peek(file).length > 0)
              .toList();
      if (!files.isEmpty()) {
        done.add(flip(disk, files.get(random.nextInt(files.size())), random));
      }
    }
    return done;
  }

  private static String flip(VirtualDisk disk, Path file, SplittableRandom random) {
    int at = random.nextInt(disk.peek(file).length);
    int bit = random.nextInt(8);
    try {
      disk.flipBit(file, 8L * at + bit);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return String.format("bit %d of byte %d of %s", bit, at, file);
  }
}

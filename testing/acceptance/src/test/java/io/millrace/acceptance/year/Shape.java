package io.millrace.acceptance.year;

import io.millrace.acceptance.harness.LoopDisk.FileSystem;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.apache.kafka.common.utils.Utils;

/// The installation that a seed operates.
///
/// @param dedicatedControllers 0 if the first brokers are the controllers
/// @param disks the number of log directories of each node
/// @param smallDisks whether the disks are small enough to fill
/// @param passwords whether the applications use a password instead of a certificate
/// @param linked whether a second cluster mirrors the first
/// @param previousRelease whether the latest release writes and starts the cluster
/// @param xfs whether [loop disks][#loopDisks] have XFS instead of ext4, unless they are too small
record Shape(
    int brokers,
    int dedicatedControllers,
    boolean zones,
    int disks,
    boolean smallDisks,
    boolean passwords,
    boolean tiered,
    boolean linked,
    boolean previousRelease,
    boolean xfs) {

  /// @param overrides such as `brokers=4,tiered=true`; the other components stay as drawn
  static Shape draw(RandomGenerator random, String overrides) {
    Map<String, String> given = Utils.parseMap(overrides, "=", ",");
    var draw = new Draw(random, given);
    int brokers = draw.number("brokers", 3, 4, 4, 5);
    int controllers = draw.number("dedicatedControllers", 0, 0, 1, 3);
    var shape =
        new Shape(
            brokers,
            controllers,
            // A single controller would not survive the loss of its zone.
            draw.oneIn("zones", 2) && controllers != 1,
            draw.number("disks", 1, 2),
            draw.oneIn("smallDisks", 2),
            draw.oneIn("passwords", 2),
            draw.oneIn("tiered", 2),
            draw.oneIn("linked", 3),
            draw.oneIn("previousRelease", 5),
            draw.oneIn("xfs", 2));
    if (!given.isEmpty()) {
      throw new IllegalArgumentException(given.keySet() + " is not in " + shape);
    }
    return shape;
  }

  /// The zone of the broker or dedicated controller with this index; empty without zones.
  String zone(int index) {
    return zones ? "zone-" + "abc".charAt(index % 3) : "";
  }

  /// Whether the disks are real file systems, whose power can be cut. Without root, each is a
  /// tmpfs.
  static boolean loopDisks() {
    return System.getProperty("user.name").equals("root");
  }

  FileSystem fileSystem() {
    return xfs && !smallDisks ? FileSystem.XFS : FileSystem.EXT4;
  }

  int diskMebibytes() {
    return smallDisks ? 96 : 1 << 20;
  }

  private record Draw(RandomGenerator random, Map<String, String> given) {
    int number(String name, int... choices) {
      int drawn = choices[random.nextInt(choices.length)];
      return given.containsKey(name) ? Integer.parseInt(given.remove(name)) : drawn;
    }

    boolean oneIn(String name, int seeds) {
      boolean drawn = random.nextInt(seeds) == 0;
      return given.containsKey(name) ? Boolean.parseBoolean(given.remove(name)) : drawn;
    }
  }
}

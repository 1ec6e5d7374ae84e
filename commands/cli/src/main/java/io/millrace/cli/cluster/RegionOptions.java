package io.millrace.cli.cluster;

import io.millrace.admin.text.Unit;
import io.millrace.toolkit.CommandFailure;
import io.millrace.toolkit.cluster.Ports;
import io.millrace.toolkit.cluster.Regions;
import java.math.BigDecimal;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// `--regions` and `--delay` of `cluster start`.
final class RegionOptions {
  /// The quorum's timeouts adapt up to this delay.
  private static final int MAX_DELAY_MS = 500;

  @Option(
      names = "--regions",
      split = ",",
      paramLabel = "REGION",
      description = "Assign the nodes to these regions in turn, such as eu,us,ap.")
  List<String> names = List.of();

  @Option(
      names = "--delay",
      paramLabel = "TIME",
      description = "The delay between regions in each direction, such as 60ms (default: 0ms).")
  @Nullable String delay;

  /// The regions of a new cluster.
  Regions plan(List<Ports> nodes) {
    if (names.isEmpty()) {
      if (delay != null) {
        throw CommandFailure.usage("--delay applies between regions", "add --regions eu,us,ap");
      }
      return Regions.NONE;
    }
    if (names.size() < 2
        || Set.copyOf(names).size() < names.size()
        || !names.stream().allMatch(name -> name.matches("\\w[\\w.-]*"))) {
      throw CommandFailure.usage(
          "--regions " + String.join(",", names),
          "allowed: two or more different names of letters, digits, '.', '_' and '-'");
    }
    if (nodes.size() < names.size()) {
      throw CommandFailure.usage(
          "--nodes " + nodes.size() + " leaves a region empty",
          "allowed: " + names.size() + " or more");
    }
    return Regions.plan(names, delayMs(), nodes);
  }

  /// Rejects options that contradict an existing cluster.
  void requireSameAs(Regions existing) {
    if ((!names.isEmpty() && !names.equals(existing.names()))
        || (delay != null && delayMs() != existing.delayMs())) {
      throw CommandFailure.usage(
          "the regions and delay of an existing cluster cannot change",
          "leave out --regions and --delay, or name another --dir");
    }
  }

  private int delayMs() {
    if (delay == null) {
      return 0;
    }
    double ms =
        Unit.MILLISECONDS.parse(delay) instanceof BigDecimal parsed ? parsed.doubleValue() : -1;
    if (ms < 0 || ms > MAX_DELAY_MS || ms != Math.rint(ms)) {
      throw CommandFailure.usage("--delay " + delay, "allowed: 0ms to " + MAX_DELAY_MS + "ms");
    }
    return (int) ms;
  }
}

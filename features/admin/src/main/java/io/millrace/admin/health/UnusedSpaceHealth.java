package io.millrace.admin.health;

import io.millrace.admin.report.CapacityStatus;
import io.millrace.admin.report.CapacityStatus.Unused;
import io.millrace.admin.text.ByteCount;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Accounts for the space in a log directory that no partition uses. It is a problem if records
/// stay there until an operator acts, or if it makes the volume short of space.
final class UnusedSpaceHealth {
  /// Other checks report conflicts and unlisted logs.
  private static final Map<String, String> REMEDIES =
      Map.of(
          "missed_deletion",
          "The metadata does not record the deletion of these topics. Find them with millrace trash list, and restore or purge them.",
          "stray",
          "A stray folder may hold the last copy of its records. Read it with millrace log dump --records FOLDER, produce those that the partition lacks again, and remove it.",
          "foreign",
          "Move the files of other programs out of the directory.");

  private static final long MIN_FOREIGN_BYTES = 1 << 20;
  private static final int MAX_NAMES = 20;

  private UnusedSpaceHealth() {}

  static Optional<Problem> problem(int broker, CapacityStatus.Space space) {
    boolean scarce = space.full() || space.handover() || space.secondsUntilFull() >= 0;
    List<Unused> kept =
        space.unused().stream()
            .filter(it -> REMEDIES.containsKey(it.kind()))
            .filter(
                it -> !it.kind().equals("foreign") || (scarce && it.bytes() >= MIN_FOREIGN_BYTES))
            .sorted(Comparator.comparingLong(UnusedSpaceHealth::rank).reversed())
            .toList();
    if (kept.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        Problem.of(
                ProblemKind.SPACE_UNUSED,
                "%s on broker %s has %s that no partition uses and that does not expire, such as %s%s"
                    .formatted(
                        space.path(),
                        broker,
                        ByteCount.text(kept.stream().mapToLong(Unused::bytes).sum()),
                        names(kept),
                        account(space)),
                kept.stream()
                    .map(it -> REMEDIES.get(it.kind()))
                    .distinct()
                    .collect(Collectors.joining(" ")))
            .at(List.of(broker)));
  }

  /// Stray folders come first, in their broker's order, which begins with the likely last copies.
  private static long rank(Unused unused) {
    return unused.kind().equals("stray") ? Long.MAX_VALUE : unused.bytes();
  }

  private static String names(List<Unused> kept) {
    List<String> names =
        kept.stream()
            .map(it -> Objects.requireNonNullElse(it.example(), "a hidden topic"))
            .distinct()
            .toList();
    return names.size() <= MAX_NAMES
        ? String.join(", ", names)
        : "%s and %s more, which the capacity operation lists"
            .formatted(String.join(", ", names.subList(0, MAX_NAMES)), names.size() - MAX_NAMES);
  }

  /// A further sentence with the bytes of each kind; empty if they are unknown.
  static String account(CapacityStatus.Space space) {
    Map<String, Long> byKind = new TreeMap<>();
    space.unused().forEach(it -> byKind.merge(it.kind(), it.bytes(), Long::sum));
    return byKind.isEmpty()
        ? ""
        : byKind.entrySet().stream()
            .map(it -> it.getKey() + " " + ByteCount.text(it.getValue()))
            .collect(Collectors.joining(", ", ". Outside its partitions: ", ""));
  }
}

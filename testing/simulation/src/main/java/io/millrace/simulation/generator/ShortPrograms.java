package io.millrace.simulation.generator;

import io.millrace.simulation.link.WanFault;
import io.millrace.simulation.operator.Command;
import io.millrace.simulation.program.ClientKind;
import io.millrace.simulation.program.Program;
import io.millrace.simulation.scenario.FaultKind;
import io.millrace.simulation.scenario.Topology;
import io.millrace.simulation.scenario.Words;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/// Selects the effects of short programs: a client, a kind of topic, an operation and a fault, and
/// in half of them one more of the last three. In some, a [Sequence] replaces the operation, and in
/// half of those the fault too.
///
/// Each choice is the one whose pairs with the earlier choices have run least, relative to their
/// weights. The counts cover the preceding seeds of a block, whether those were explored or not. So
/// a program depends only on its seed, and consecutive seeds continue each other's coverage.
/// Thread-safe.
public final class ShortPrograms {
  private static final int BLOCK_SEEDS = 1_024;
  private static final int PROGRAMS_PER_SEQUENCE = 4;

  private record Kind(String name, double weight) {}

  private static final List<Kind> CLIENTS =
      Stream.of(ClientKind.values()).map(it -> new Kind(Words.of(it), weight(it))).toList();

  private static final List<Kind> TOPICS =
      Stream.concat(
              Stream.of(
                  new Kind("compaction", 16),
                  new Kind("tiering", 16),
                  new Kind("retention", 6),
                  new Kind("write-caching", 10),
                  new Kind("replicas", 4),
                  new Kind("regions", 1),
                  new Kind("many-brokers", 1)),
              Stream.of(Topology.values())
                  .filter(it -> it != Topology.SINGLE)
                  .map(it -> new Kind(Words.of(it), it == Topology.PAIR ? 6 : 0.5)))
          .toList();

  private static final List<Kind> OPERATIONS =
      Command.ALL.stream().map(it -> new Kind(it.name(), weight(it))).toList();

  private static final List<Kind> FAULTS =
      Stream.concat(
              Stream.of(FaultKind.values())
                  .filter(it -> Effects.ALL.contains(Words.of(it)))
                  .map(it -> new Kind(Words.of(it), weight(it))),
              Words.all(WanFault.class).stream().map(it -> new Kind(it, 1)))
          .toList();

  private static final List<Kind> SEQUENCES =
      Stream.of(Sequence.values()).map(it -> new Kind(Words.of(it), it.weight)).toList();

  private final LongPredicate isShort;

  /// Of one kind with itself, the number of its programs.
  private final Map<List<String>, Integer> pairCounts = new HashMap<>();

  private final Map<Long, Effects> selected = new HashMap<>();
  private long block = Long.MAX_VALUE;
  private long nextSeed;

  /// @param isShort the seeds that get such a program
  public ShortPrograms(LongPredicate isShort) {
    this.isShort = isShort;
  }

  private static double weight(ClientKind client) {
    return client == ClientKind.TRANSACTIONAL ? 8 : client.isProducer() ? 2 : 1;
  }

  /// The restore of a deleted topic depends on all the state that the other steps have left. Links
  /// cost most.
  private static double weight(Command command) {
    if (command.name().equals("delete-topics")) {
      return 24;
    }
    return command.weight()
        * (command.parameters().has("topic") ? 2 : command.parameters().has("link") ? 0.5 : 1);
  }

  /// Faults that change stored state matter most, and single nodes cost least.
  private static double weight(FaultKind fault) {
    if (fault.onlyDelays() || fault == FaultKind.ABANDONED_SESSIONS) {
      return 0.5;
    }
    return Effects.of(List.of(Words.of(fault))).needReplicas() ? 1 : 6;
  }

  public Program of(long seed) {
    return Programs.shortAround(seed, effects(seed));
  }

  synchronized Effects effects(long seed) {
    if (Math.floorDiv(seed, BLOCK_SEEDS) != block) {
      block = Math.floorDiv(seed, BLOCK_SEEDS);
      nextSeed = block * BLOCK_SEEDS;
      pairCounts.clear();
      selected.clear();
    }
    for (; nextSeed <= seed; nextSeed++) {
      if (isShort.test(nextSeed)) {
        selected.put(nextSeed, select(new SplittableRandom(nextSeed).split()));
      }
    }
    return Objects.requireNonNull(selected.get(seed), "the seed has no short program");
  }

  private Effects select(SplittableRandom random) {
    List<Kind> chosen = new ArrayList<>();
    for (List<Kind> slot : slots(random)) {
      // The random part of a count decides among equals, in proportion to their weights.
      Map<Kind, Double> usage = new LinkedHashMap<>();
      slot.forEach(it -> usage.put(it, usage(it, chosen, random.nextDouble())));
      slot.stream()
          .filter(it -> !chosen.contains(it))
          .sorted(Comparator.comparing(usage::get))
          .filter(it -> effects(chosen).with(it.name).fitOneProgram())
          .findFirst()
          .ifPresent(chosen::add);
    }
    for (Kind one : chosen) {
      chosen.forEach(other -> pairCounts.merge(List.of(one.name, other.name), 1, Integer::sum));
    }
    return effects(chosen);
  }

  private static List<List<Kind>> slots(SplittableRandom random) {
    List<List<Kind>> slots = new ArrayList<>(List.of(TOPICS, OPERATIONS, FAULTS));
    if (random.nextInt(PROGRAMS_PER_SEQUENCE) == 0) {
      return random.nextBoolean()
          ? List.of(SEQUENCES, TOPICS, CLIENTS)
          : List.of(SEQUENCES, TOPICS, CLIENTS, FAULTS);
    }
    if (random.nextBoolean()) {
      slots.add(slots.get(random.nextInt(slots.size())));
    }
    slots.add(CLIENTS);
    Collections.shuffle(slots, random);
    return slots;
  }

  private double usage(Kind candidate, List<Kind> chosen, double fraction) {
    double count =
        (chosen.isEmpty() ? List.of(candidate) : chosen)
            .stream()
                .mapToInt(it -> pairCounts.getOrDefault(List.of(it.name, candidate.name), 0))
                .sum();
    return (count + fraction) / candidate.weight;
  }

  private static Effects effects(List<Kind> kinds) {
    return Effects.of(kinds.stream().map(Kind::name).toList());
  }
}

package io.millrace.admin.balance;

import io.millrace.admin.balance.Assignment.BrokerModel;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Evens something out over brokers, by swaps between two of them: the most loaded broker swaps
/// with the least loaded one that offers a worthwhile swap, until no pair has one.
final class Leveling {

  /// What is evened out.
  interface Load {

    long of(BrokerModel broker);

    /// The best that `heaviest` could swap with `other`, null for nothing.
    @Nullable Swap bestSwap(BrokerModel heaviest, BrokerModel other, long gap);

    void apply(Swap swap, BrokerModel heaviest, BrokerModel other);
  }

  private final List<BrokerModel> brokers;
  private final Load load;
  private final long least;
  private final double average;

  /// @param least what is not worth a swap at all
  Leveling(List<BrokerModel> brokers, Load load, long least) {
    this.brokers = brokers;
    this.load = load;
    this.least = least;
    this.average = brokers.stream().mapToLong(load::of).average().orElse(0);
  }

  /// @return whether anything was swapped
  boolean run() {
    Set<BrokerModel> exhausted = new LinkedHashSet<>();
    boolean swapped = false;
    while (exhausted.size() < brokers.size()) {
      BrokerModel heaviest =
          brokers.stream()
              .filter(broker -> !exhausted.contains(broker))
              .max(Comparator.comparingLong(load::of))
              .orElseThrow();
      if (relieve(heaviest)) {
        // A swap may enable others. Each swap is an improvement, so this ends.
        exhausted.clear();
        swapped = true;
      } else {
        exhausted.add(heaviest);
      }
    }
    return swapped;
  }

  private boolean relieve(BrokerModel heaviest) {
    List<BrokerModel> lightestFirst =
        brokers.stream().sorted(Comparator.comparingLong(load::of)).toList();
    for (BrokerModel other : lightestFirst) {
      long gap = load.of(heaviest) - load.of(other);
      if (!Swap.isGap(gap, average, least)) {
        return false;
      }
      Swap swap = load.bestSwap(heaviest, other, gap);
      if (swap != null && swap.isWorth(gap, average, least)) {
        load.apply(swap, heaviest, other);
        return true;
      }
    }
    return false;
  }
}

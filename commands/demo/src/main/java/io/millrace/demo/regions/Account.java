package io.millrace.demo.regions;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Compares the acknowledged records with what the clusters contain. All counts are records, except
/// `splitTransactions`.
///
/// @param kept visible in the topics with `read_committed`
/// @param reported saved in a side topic
/// @param duplicated kept twice, or both kept and reported
/// @param unexpected found, but never acknowledged
/// @param splitTransactions an order is kept without its payment, or the reverse
public record Account(
    long acknowledged,
    long kept,
    long reported,
    long missing,
    long duplicated,
    long unexpected,
    long splitTransactions) {

  record Entry(String topic, String order) {}

  static Account of(Set<Entry> acknowledged, List<Entry> kept, Set<Entry> reported) {
    Set<Entry> distinctKept = new HashSet<>(kept);
    Set<Entry> found = new HashSet<>(kept);
    found.addAll(reported);
    Set<String> keptOrders = kept.stream().map(Entry::order).collect(Collectors.toSet());
    return new Account(
        acknowledged.size(),
        kept.size(),
        reported.size(),
        acknowledged.stream().filter(it -> !found.contains(it)).count(),
        (long) kept.size() + reported.size() - found.size(),
        found.stream().filter(it -> !acknowledged.contains(it)).count(),
        acknowledged.stream()
            .filter(it -> !distinctKept.contains(it) && keptOrders.contains(it.order()))
            .count());
  }

  boolean isExact() {
    return missing + duplicated + unexpected == 0;
  }
}

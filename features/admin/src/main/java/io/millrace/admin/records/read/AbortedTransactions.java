package io.millrace.admin.records.read;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.jspecify.annotations.Nullable;

/// Tells which batches of one answer belong to aborted transactions, as Kafka's consumer does: the
/// broker names producers with the first offset, and a marker in the log ends each.
final class AbortedTransactions {

  private final Deque<AbortedTransaction> toCome;
  private final Set<Long> producers = new HashSet<>();

  AbortedTransactions(@Nullable List<AbortedTransaction> aborted) {
    toCome =
        new ArrayDeque<>(
            aborted == null
                ? List.of()
                : aborted.stream()
                    .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                    .toList());
  }

  /// For each transactional batch, in order of their offsets.
  boolean contain(long producerId, long lastOffset) {
    while (!toCome.isEmpty() && toCome.getFirst().firstOffset() <= lastOffset) {
      producers.add(toCome.removeFirst().producerId());
    }
    return producers.contains(producerId);
  }

  void onAbortMarker(long producerId, long offset) {
    contain(producerId, offset);
    producers.remove(producerId);
  }
}

package io.millrace.simulation.audit.link;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/// No transaction is partly visible, is visible although aborted, or outlives an earlier one of its
/// producer.
public final class TransactionsStayWhole {

  private TransactionsStayWhole() {}

  /// @param covered the producers for which the link promised whole transactions
  public static void check(
      LinkLedger ledger, int generation, Set<String> kept, Predicate<String> covered) {
    Map<String, LinkLedger.Write> undone = new TreeMap<>();
    for (LinkLedger.Write write : ledger.writes) {
      List<String> visible = write.values.stream().filter(kept::contains).toList();
      if (write.aborted && !visible.isEmpty()) {
        throw new InvariantBroken(TransactionsStayWhole.class, visible + " was aborted");
      }
      if (write.generation != generation || !covered.test(write.producer)) {
        continue;
      }
      if (visible.isEmpty()) {
        if (write.acknowledged) {
          undone.putIfAbsent(write.producer, write);
        }
      } else if (visible.size() < write.values.size()) {
        throw new InvariantBroken(
            TransactionsStayWhole.class, "only " + visible + " of " + write + " is visible");
      } else if (undone.containsKey(write.producer)) {
        throw new InvariantBroken(
            TransactionsStayWhole.class, write + " outlives " + undone.get(write.producer));
      }
    }
  }
}

package io.millrace.simulation.audit.link;

import io.millrace.simulation.audit.InvariantBroken;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Each acknowledged record is in its topic or in a side topic, never in both, and never twice in
/// its topic. Only a failover moves records to a side topic, and only those of the old primary.
public final class KeptOrReported {

  private KeptOrReported() {}

  /// @param failedOver the generations that ended with a failover
  public static void check(
      LinkLedger ledger, List<String> kept, Set<String> reported, Set<Integer> failedOver) {
    Set<String> distinct = new TreeSet<>();
    for (String value : kept) {
      if (!distinct.add(value) || reported.contains(value)) {
        throw new InvariantBroken(
            KeptOrReported.class,
            value + (reported.contains(value) ? " is both kept and reported" : " is stored twice"));
      }
    }
    for (LinkLedger.Write write : ledger.writes) {
      for (String value : write.values) {
        boolean accounted =
            distinct.contains(value)
                || (reported.contains(value) && failedOver.contains(write.generation));
        if (write.acknowledged && !accounted) {
          throw new InvariantBroken(
              KeptOrReported.class,
              value
                  + " of "
                  + write
                  + (reported.contains(value) ? " was removed without a failover" : " is lost"));
        }
      }
    }
  }
}

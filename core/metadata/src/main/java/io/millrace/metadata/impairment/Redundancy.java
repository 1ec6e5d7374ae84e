package io.millrace.metadata.impairment;

import io.millrace.metadata.config.Rack;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// The bound of every rule that shrinks an ISR earlier than Kafka would: the remaining replicas
/// must survive one more failure. Leaders and the controller share it, so that a replica is not
/// added by one and removed by the other.
public final class Redundancy {
  private static final int COPIES = 2;

  private Redundancy() {}

  /// Whether there are two in-sync replicas, in two locations if the partition's replicas are.
  /// Allocates nothing.
  public static boolean survivesFailure(
      int[] isr, int[] replicas, IntFunction<@Nullable String> locationOf) {
    return isr.length >= COPIES
        && (Rack.countRegions(isr, locationOf) >= COPIES
            || Rack.countRegions(replicas, locationOf) < COPIES);
  }
}

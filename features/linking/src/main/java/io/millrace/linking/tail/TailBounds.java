package io.millrace.linking.tail;

import java.util.Map;

/// The records that a truncation saves.
///
/// @param divergence the source has other records from here on
/// @param verifiedEnd records from here to the divergence are saved as unverified
/// @param aborted the transactions below the divergence that will be aborted: first offset by
///   producer id
/// @param mayDivergeEarlier whether the unverified records may have diverged without a restore
/// @param abortsPresumed whether the source has deleted the markers of those transactions
public record TailBounds(
    long divergence,
    long verifiedEnd,
    Map<Long, Long> aborted,
    boolean mayDivergeEarlier,
    boolean abortsPresumed) {

  public static TailBounds exact(long divergence, Map<Long, Long> aborted) {
    return new TailBounds(divergence, divergence, aborted, false, false);
  }
}

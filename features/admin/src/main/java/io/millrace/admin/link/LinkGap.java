package io.millrace.admin.link;

import java.util.List;

/// Offsets that the source deleted before they were mirrored.
///
/// @param toOffset exclusive
/// @param offsets fewer than the range has if it combines several old gaps
/// @param acknowledged whether an operator has accepted the loss
public record LinkGap(
    String topic,
    int partition,
    long fromOffset,
    long toOffset,
    long offsets,
    long foundAtMs,
    boolean acknowledged) {

  public static long unacknowledgedOffsets(List<LinkGap> gaps) {
    return gaps.stream().filter(gap -> !gap.acknowledged).mapToLong(LinkGap::offsets).sum();
  }

  public String describe() {
    return topic
        + "-"
        + partition
        + ": the source deleted "
        + offsets
        + " offset(s) from "
        + fromOffset
        + " to "
        + (toOffset - 1)
        + " before they were mirrored"
        + (acknowledged ? " (acknowledged)" : "");
  }
}

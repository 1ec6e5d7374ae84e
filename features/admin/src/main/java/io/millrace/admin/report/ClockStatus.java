package io.millrace.admin.report;

import com.fasterxml.jackson.core.type.TypeReference;
import io.millrace.admin.api.ClusterReport;
import io.millrace.admin.api.Operation;
import io.millrace.admin.text.Durations;
import java.util.List;

/// The result of a broker's last comparison of clocks.
///
/// @param expiryPaused whether the broker deletes nothing by age, and compacts nothing
/// @param jumpMs how far its clock is ahead of the time that it has accepted; 0 within the
///   tolerance
/// @param skews the nodes that disagree with the others, among those that the broker compares
public record ClockStatus(boolean expiryPaused, long jumpMs, List<Skew> skews) {
  public static final long TOLERANCE_MS = 60_000;

  public static final Operation<Operation.NoParameters, ClusterReport<ClockStatus>> OPERATION =
      Operation.status(
          "clocks",
          "Whether each broker's clock agrees with the quorum's.",
          Operation.NoParameters.class,
          new TypeReference<>() {});

  /// @param aheadMs negative if the clock is behind
  public record Skew(int node, long aheadMs) {
    public String describe() {
      return "the clock of node %s is %s %s that of other nodes"
          .formatted(
              node, Durations.rounded(Math.abs(aheadMs)), aheadMs > 0 ? "ahead of" : "behind");
    }
  }

  /// Why expiry is paused on the reporting node.
  public String reason(int node) {
    if (!skews.isEmpty()) {
      return skews.stream()
          .filter(it -> it.node == node)
          .findFirst()
          .orElse(skews.getFirst())
          .describe();
    }
    return jumpMs == 0
        ? "too few other nodes confirm the clock of node %s".formatted(node)
        : "the clock of node %s has jumped %s by %s"
            .formatted(node, jumpMs > 0 ? "forward" : "back", Durations.rounded(Math.abs(jumpMs)));
  }
}

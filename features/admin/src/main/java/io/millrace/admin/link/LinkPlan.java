package io.millrace.admin.link;

import io.millrace.admin.plan.Review;
import io.millrace.admin.plan.Reviewed;
import io.millrace.admin.plan.Risk;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The plan of a change to a link. A change that is not possible has no plan: it fails with the
/// reason. Applying a plan stores the state `to`, and the brokers continue from there.
///
/// @param from null if the link does not exist
/// @param to null if the link is deleted
/// @param epoch the link epoch before the change
/// @param topics the affected topics, by their names in this cluster
/// @param warnings the risks as text, and further notes
/// @param entry the entry that the change adds to the link's ledger; null if there is none
/// @param assessment null except for a failover
public record LinkPlan(
    LinkSpec link,
    String remoteClusterId,
    boolean remoteSupportsLinks,
    @Nullable LinkState from,
    @Nullable LinkState to,
    int epoch,
    List<String> topics,
    List<String> steps,
    List<String> warnings,
    Review review,
    @Nullable LedgerEntry entry,
    @Nullable Assessment assessment)
    implements Reviewed {

  /// @param lag the offsets that a failover now leaves behind; null if unknown
  /// @param lastKnownLag the same at the last contact, which is a lower bound
  /// @param rpoMs older records are kept; null if unknown
  /// @param atomicity as in [LinkStatus]
  /// @param splitTransactionalIds the only ids whose transactions may be split; null if any may be
  /// @param recopying older offsets that may be missing although the RPO covers them, because their
  ///   partitions are being copied again, or may be next
  /// @param leaseMs the lease that expires before this cluster accepts writes; null without one
  public record Assessment(
      boolean sourceReachable,
      @Nullable Long lag,
      long lastKnownLag,
      @Nullable Long rpoMs,
      String atomicity,
      @Nullable List<String> splitTransactionalIds,
      List<Risk.Range> recopying,
      @Nullable Integer leaseMs) {}

  public boolean changesLink() {
    return from != to || entry != null;
  }
}

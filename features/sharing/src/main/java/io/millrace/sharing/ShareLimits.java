package io.millrace.sharing;

import io.millrace.admin.report.ShareLimitUsage;
import io.millrace.runtime.budget.Budget;
import io.millrace.runtime.budget.Budgets;
import io.millrace.runtime.budget.Charge;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// The budgets of share groups on one broker, and Kafka's limit on their sessions. Thread-safe.
public record ShareLimits(
    int maxSessions,
    AtomicInteger sessions,
    Budget sessionPartitions,
    Budget sharePartitions,
    Budget ranges) {
  public static final int PARTITIONS_PER_SESSION = 10_000;

  /// A share-partition with fewer ranges delivers new records even if [#ranges] admits no more.
  public static final int GUARANTEED_RANGES = 16;

  public static final int SESSION_PARTITION_BYTES = 128;
  public static final int SHARE_PARTITION_BYTES = 4_096;
  public static final int RANGE_BYTES = 128;

  private static final int RESERVED_PART = 16;

  public static ShareLimits of(int maxSessions, Budgets budgets) {
    return new ShareLimits(
        maxSessions,
        new AtomicInteger(),
        budgets.heap("share-sessions"),
        budgets.heap("share-partitions"),
        budgets.heap("share-ranges"));
  }

  /// One application may take all sessions, as in Kafka. Small ones then get a few more.
  ///
  /// @param charge of the new session, in [#sessionPartitions]
  public boolean tryOpenSession(Charge charge) {
    boolean small = charge.ownerAmount() < sessionPartitions.used() / (2 * RESERVED_PART);
    long limit = (long) maxSessions + (small ? maxSessions / RESERVED_PART : 0);
    return sessions.getAndUpdate(count -> count < limit ? count + 1 : count) < limit;
  }

  public List<ShareLimitUsage> usage() {
    return List.of(
        new ShareLimitUsage(ShareLimitUsage.SESSIONS, sessions.get(), maxSessions),
        usage("session-partitions", sessionPartitions, SESSION_PARTITION_BYTES),
        usage("share-partitions", sharePartitions, SHARE_PARTITION_BYTES),
        usage("offset-ranges", ranges, RANGE_BYTES));
  }

  private static ShareLimitUsage usage(String name, Budget budget, int bytesEach) {
    return new ShareLimitUsage(name, budget.used() / bytesEach, budget.ownerLimit() / bytesEach);
  }
}

package io.millrace.simulation.audit;

import org.apache.kafka.common.protocol.ApiKeys;

/// An application that misbehaves harms only itself.
///
/// 1. During a flood, a cluster without faults responds to another application within
///    [#MAX_WAIT_MS].
/// 2. The cluster accepts no more made-up ids than it could load without one broker.
/// 3. Another application can then still create a group and a transactional id.
public final class OthersContinue {
  /// A small part of the time that a flood's queued requests take.
  private static final long MAX_WAIT_MS = 40;

  /// Longer than coordinators take to load after the faults.
  private static final long MAX_REFUSAL_MS = 30_000;

  private OthersContinue() {}

  public static void checkWait(int broker, ApiKeys api, long waitMs, String storm) {
    require(
        waitMs <= MAX_WAIT_MS,
        "%s waited %d ms at broker %d beside a %s flood",
        api,
        waitMs,
        broker,
        storm);
  }

  public static void checkAccepted(long bytes, long budgetBytes) {
    require(
        bytes <= budgetBytes,
        "ids of %d bytes were accepted with a budget of %d",
        bytes,
        budgetBytes);
  }

  public static void checkRefusal(String state, long refusedMs) {
    require(
        refusedMs <= MAX_REFUSAL_MS,
        "the first %s of an application has been refused for %d ms",
        state,
        refusedMs);
  }

  private static void require(boolean holds, String format, Object... values) {
    if (!holds) {
      throw new InvariantBroken(OthersContinue.class, format.formatted(values));
    }
  }
}

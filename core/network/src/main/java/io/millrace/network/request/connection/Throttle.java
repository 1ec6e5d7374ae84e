package io.millrace.network.request.connection;

import io.millrace.network.quota.ClientQuotas;
import io.millrace.network.quota.ClientShare;
import io.millrace.network.quota.Usage;
import io.millrace.runtime.Mailbox;
import io.millrace.security.Caller;
import org.apache.kafka.common.protocol.ApiKeys;

/// Holds one connection's client to its quotas, by Kafka's protocol (KIP-219): a request over the
/// quota is answered at once, and the answer says for how long the client is to send nothing. For
/// that time nothing is read from the connection, whether the client knows the rule or not.
///
/// ```
///  OPEN --something is used over the quota--> OWING --the request is over--> MUTED --time--> OPEN
/// ```
///
/// Without a quota for the client a request costs a comparison. Belongs to the connection's loop.
final class Throttle {

  private static final long NANOS_PER_MS = 1_000_000;

  /// Kafka's unit of time: per cent of a thread.
  private static final double PERCENT_PER_NANO = 100 / 1e9;

  private final Mailbox mailbox;
  private final ClientQuotas quotas;
  private ClientShare share = ClientShare.UNLIMITED;

  /// Whether a request is being handled, or held: it may not wait for the quota any more.
  private boolean handling;

  /// Since when the current request has kept the loop busy; 0 where its time does not count.
  private long sinceNanos;

  /// What requests have taken that were not answered yet.
  private long spentNanos;

  /// The client is to send nothing before, where it owes or is muted.
  private long untilMs;

  private boolean owing;
  private boolean muted;

  Throttle(Mailbox mailbox, ClientQuotas quotas) {
    this.mailbox = mailbox;
    this.quotas = quotas;
  }

  /// Whether nothing is read for the sake of a quota.
  boolean isMuted() {
    return muted;
  }

  /// A request is handled from now on.
  ///
  /// @param size of the request, 0 where it was counted before
  void onRequest(Caller caller, int size) {
    handling = true;
    share = quotas.share(caller.principal(), caller.clientId(), share);
    if (share == ClientShare.UNLIMITED) {
      return;
    }
    Usage produced = share.produced();
    if (produced != null && size > 0 && caller.api() == ApiKeys.PRODUCE) {
      long nowMs = quotas.nowMs();
      owe(produced.use(size, nowMs), nowMs);
    }
    if (share.time() != null) {
      sinceNanos = quotas.nanos();
    }
  }

  /// The handler has returned.
  ///
  /// @param over false where the request is held, to be handled again
  /// @return whether [#tryMute] is due
  boolean onReturn(boolean over) {
    if (sinceNanos != 0) {
      spentNanos += quotas.nanos() - sinceNanos;
      sinceNanos = 0;
    }
    handling = !over;
    return over && owing;
  }

  /// The same step; where the client has a quota for time, its next answer pays for it.
  Runnable counted(Runnable step) {
    if (share.time() == null) {
      return step;
    }
    return () -> {
      long fromNanos = quotas.nanos();
      try {
        step.run();
      } finally {
        long took = quotas.nanos() - fromNanos;
        mailbox.post(() -> spentNanos += took);
      }
    };
  }

  /// The client is to send nothing for so long after the current request, whatever its quotas. Less
  /// than a millisecond is not waited for.
  void demand(long waitNanos) {
    if (waitNanos >= NANOS_PER_MS) {
      owe((int) (waitNanos / NANOS_PER_MS), quotas.nowMs());
    }
  }

  /// The most bytes of records that the client can be given at once.
  int mostFetchedBytes() {
    Usage fetched = share.fetched();
    return fetched == null ? Integer.MAX_VALUE : (int) Math.min(Integer.MAX_VALUE, fetched.most());
  }

  /// An answer is about to be encoded.
  ///
  /// @return for how long the client is to send nothing, in milliseconds
  int onAnswer(Answer answer) {
    int demandedMs = answer.demandedThrottleMs();
    if (share == ClientShare.UNLIMITED && demandedMs == 0 && !owing && !muted) {
      return 0;
    }
    long nowMs = quotas.nowMs();
    owe(demandedMs, nowMs);
    countTime(answer, nowMs);
    countFetched(answer, nowMs);
    return owing || muted ? (int) Math.max(0, untilMs - nowMs) : 0;
  }

  private void countTime(Answer answer, long nowMs) {
    Usage time = share.time();
    if (time == null) {
      return;
    }
    if (sinceNanos != 0) {
      long nowNanos = quotas.nanos();
      spentNanos += nowNanos - sinceNanos;
      sinceNanos = nowNanos;
    }
    if (!answer.isExempt()) {
      owe(time.use(spentNanos * PERCENT_PER_NANO, nowMs), nowMs);
    }
    spentNanos = 0;
  }

  /// A batch that is too large for the quota's whole window goes through where nothing else was
  /// read lately, and is waited for afterwards: the client would never get it.
  private void countFetched(Answer answer, long nowMs) {
    Usage fetched = share.fetched();
    long bytes = fetched == null ? 0 : answer.fetchedBytes();
    if (fetched == null || bytes == 0) {
      return;
    }
    int waitMs =
        fetched.isUnused(nowMs) || !answer.canWithhold() ? 0 : fetched.waitFor(bytes, nowMs);
    if (waitMs > 0) {
      answer.withhold();
      owe(waitMs, nowMs);
    } else {
      owe(fetched.use(bytes, nowMs), nowMs);
    }
  }

  private void owe(int waitMs, long nowMs) {
    if (waitMs > 0) {
      untilMs = owing || muted ? Math.max(untilMs, nowMs + waitMs) : nowMs + waitMs;
      owing = true;
    }
  }

  /// Whether the connection must be muted from now on, until [#tryUnmute] succeeds.
  boolean tryMute() {
    if (handling || !owing) {
      return false;
    }
    owing = false;
    boolean begins = !muted;
    muted = true;
    return begins;
  }

  /// The time until [#tryUnmute] is due. Later responses can extend it.
  long remainingNanos() {
    return (untilMs - quotas.nowMs()) * NANOS_PER_MS;
  }

  boolean tryUnmute() {
    muted = remainingNanos() > 0;
    return !muted;
  }
}

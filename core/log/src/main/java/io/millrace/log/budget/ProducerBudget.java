package io.millrace.log.budget;

import java.util.HashMap;
import java.util.Map;

/// Bounds the heap for producer state over all replicas of a node. Thread-safe.
///
/// | share in use | effect |
/// |---|---|
/// | a quarter | a sweep each minute counts how long producers are idle |
/// | a half | the sweep expires producers that are idle for [#IDLE_SWEEPS] minutes |
///
/// Leaders refuse new producers of a topic that holds [#FREE_MULTIPLE] times as much as is still
/// free (the *dynamic threshold* of Choudhury and Hahne). So the largest topics are limited first,
/// and always leave space for the others. The state of an active producer is never dropped.
public final class ProducerBudget {
  public static final long SWEEP_INTERVAL_MS = 60_000;

  /// Three times the longest default delivery timeout of common clients, so no retry is pending.
  public static final int IDLE_SWEEPS = 15;

  /// One idempotent producer in one replica. Transactions add to it.
  public static final int ENTRY_BYTES = 100;

  /// One topic can take three quarters of the budget.
  private static final int FREE_MULTIPLE = 3;

  /// Each partition admits this many, even if followers have exceeded the budget.
  private static final int GUARANTEED_PRODUCERS = 16;

  /// All topics divide this part of the budget equally, and keep it if followers have used the
  /// rest: their leaders do not know this node's free space.
  private static final int GUARANTEED_PART = 8;

  private final long limitBytes;

  // Changed under this object's lock.
  private final Map<String, Share> shares = new HashMap<>();
  private volatile int topics;
  private volatile long usedBytes;

  /// Counts no topic beyond its limit. Followers keep whatever several leaders have accepted, and
  /// that must not block the other topics.
  private volatile long chargedBytes;

  ProducerBudget(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  public long limitBytes() {
    return limitBytes;
  }

  public long usedBytes() {
    return usedBytes;
  }

  public boolean needsSweep() {
    return usedBytes > limitBytes / 4;
  }

  public boolean needsExpiry() {
    return usedBytes > limitBytes / 2;
  }

  /// Adds one log of a topic.
  synchronized Share join(String topic) {
    Share share = shares.computeIfAbsent(topic, Share::new);
    share.logs++;
    topics = shares.size();
    return share;
  }

  /// The state of one topic's logs.
  final class Share {
    private final String topic;
    private volatile long bytes;
    private int logs;

    private Share(String topic) {
      this.topic = topic;
    }

    boolean admitsAnother(int producersOfLog) {
      return producersOfLog < GUARANTEED_PRODUCERS
          || bytes * topics < limitBytes / GUARANTEED_PART
          || bytes < FREE_MULTIPLE * (limitBytes - chargedBytes);
    }

    void add(long change) {
      long maxBytes = Math.ceilDiv(limitBytes * FREE_MULTIPLE, FREE_MULTIPLE + 1);
      synchronized (ProducerBudget.this) {
        long before = bytes;
        bytes = before + change;
        usedBytes = usedBytes + change;
        chargedBytes = chargedBytes + Math.min(bytes, maxBytes) - Math.min(before, maxBytes);
      }
    }

    /// Removes one log, with its producers.
    void leave(long bytesOfLog) {
      synchronized (ProducerBudget.this) {
        add(-bytesOfLog);
        if (--logs == 0) {
          shares.remove(topic);
          topics = shares.size();
        }
      }
    }
  }
}

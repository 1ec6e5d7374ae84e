package io.millrace.sharing.window;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Holds a key until the deadlines of its lost locks, since their workers may still be running.
///
/// Locks are not stored, so a new window assumes them. That does not cover a lock whose record has
/// been finished by another worker. The write that finishes it therefore carries [#heldKeys].
final class KeyHolds {
  private final TreeMap<Long, List<KeyChain>> byDeadline = new TreeMap<>();
  private BitSet heldKeys = new BitSet();
  private BitSet inherited = new BitSet();
  private @Nullable LostLocks assumed;

  /// @param held the stored [#heldKeys]
  void assume(LostLocks locks, BitSet held) {
    assumed = locks.and(assumed);
    inherited.or(held);
    heldKeys.or(held);
  }

  /// @param reachable whether an earlier window can have read this far
  void onNewKey(KeyChain chain, boolean reachable) {
    chain.held = inherited.get(chain.bit());
    if (assumed != null && (chain.held || (reachable && assumed.covers(chain)))) {
      onLockLost(chain, assumed.deadlineNanos());
    }
  }

  void onLockLost(KeyChain chain, long deadlineNanos) {
    chain.lostLocks++;
    byDeadline.computeIfAbsent(deadlineNanos, _ -> new ArrayList<>()).add(chain);
  }

  void onFinished(KeyChain chain) {
    if (chain.lostLocks > 0) {
      chain.held = true;
      heldKeys.set(chain.bit());
    }
  }

  /// Returns the parked chains whose hold has ended.
  List<KeyChain> expire(long nowNanos) {
    if (nextDeadlineNanos() > nowNanos) {
      return List.of();
    }
    if (assumed != null && assumed.deadlineNanos() <= nowNanos) {
      assumed = null;
      inherited = new BitSet();
    }
    List<KeyChain> freed = new ArrayList<>();
    while (nextDeadlineNanos() <= nowNanos) {
      for (KeyChain chain : byDeadline.pollFirstEntry().getValue()) {
        chain.held &= --chain.lostLocks > 0;
        if (chain.parked && !chain.held) {
          chain.parked = false;
          freed.add(chain);
        }
      }
    }
    heldKeys = (BitSet) inherited.clone();
    for (List<KeyChain> chains : byDeadline.values()) {
      chains.stream().filter(it -> it.held).forEach(it -> heldKeys.set(it.bit()));
    }
    return List.copyOf(freed);
  }

  long nextDeadlineNanos() {
    return Math.min(
        assumed == null ? DeliveryRange.NO_DEADLINE : assumed.deadlineNanos(),
        byDeadline.isEmpty() ? DeliveryRange.NO_DEADLINE : byDeadline.firstKey());
  }

  /// By [KeyChain#bit].
  BitSet heldKeys() {
    return heldKeys;
  }

  /// Null if there are none.
  @Nullable LostLocks all(long endOffset) {
    if (byDeadline.isEmpty()) {
      return assumed;
    }
    BitSet keys = new BitSet();
    byDeadline.values().forEach(chains -> chains.forEach(it -> keys.set(it.bit())));
    return new LostLocks(byDeadline.lastKey(), endOffset, keys).and(assumed);
  }
}

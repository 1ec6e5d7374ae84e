package io.millrace.sharing.window;

import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Locks that workers may still rely on, but that a window does not know. For each of the keys, the
/// first unfinished record may be locked if it is below `endOffset`.
///
/// @param keys by [KeyChain#bit]; null for all keys
public record LostLocks(long deadlineNanos, long endOffset, @Nullable BitSet keys) {
  /// Covers the locks of both.
  public LostLocks and(@Nullable LostLocks other) {
    if (other == null) {
      return this;
    }
    BitSet both = null;
    if (keys != null && other.keys != null) {
      both = (BitSet) keys.clone();
      both.or(other.keys);
    }
    return new LostLocks(
        Math.max(deadlineNanos, other.deadlineNanos), Math.max(endOffset, other.endOffset), both);
  }

  boolean covers(KeyChain chain) {
    return chain.first() < endOffset && (keys == null || keys.get(chain.bit()));
  }
}

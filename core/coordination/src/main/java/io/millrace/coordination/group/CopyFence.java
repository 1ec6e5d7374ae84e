package io.millrace.coordination.group;

/// What a consumer without a membership must do before its commit replaces a copied offset of a
/// topic. A member needs at most a fetch.
public enum CopyFence {
  NONE,
  /// Fetch the offset. Any other client's fetch counts too.
  FETCH,
  /// Have a commit refused, and then fetch the offset.
  REFETCH
}

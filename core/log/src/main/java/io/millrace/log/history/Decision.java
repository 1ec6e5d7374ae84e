package io.millrace.log.history;

/// What happens to the local copy. Only [Policy] decides.
public sealed interface Decision {

  /// The local copy keeps its records.
  enum Keep implements Decision, Policy.Cell {
    /// Nothing needs to change.
    CONTINUE,
    /// It takes the records that it lacks from the other copy.
    COPY,
    /// The comparison needs more input.
    READ,
    /// It takes no records until the comparison has another result, or an operator acts.
    WAIT,
    /// Its diverged remote segments stay in the store, but are left out of the catalog.
    EXCLUDE
  }

  /// The records from `offset` to `endOffset` are removed, through [TruncationDriver].
  ///
  /// @param saveFrom at most `offset`; the records between the two are unverified
  record SaveThenTruncate(long saveFrom, long offset, long endOffset, TruncationReason reason)
      implements Decision {}
}

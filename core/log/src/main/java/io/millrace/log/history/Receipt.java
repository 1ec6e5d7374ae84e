package io.millrace.log.history;

import io.millrace.log.history.Decision.SaveThenTruncate;

/// Proves that a truncation was decided, and that the save it needs has ended. Only
/// [TruncationDriver] issues one.
public final class Receipt {
  private final SaveThenTruncate decision;

  Receipt(SaveThenTruncate decision) {
    this.decision = decision;
  }

  public SaveThenTruncate decision() {
    return decision;
  }

  /// Whether it permits the removal of these offsets.
  public boolean covers(long offset, long endOffset) {
    return offset >= decision.saveFrom() && endOffset <= decision.endOffset();
  }

  @Override
  public String toString() {
    return "the receipt for " + decision;
  }
}

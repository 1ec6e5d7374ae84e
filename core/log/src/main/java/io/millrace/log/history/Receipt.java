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

  /// Whether the save included the records from this offset on.
  public boolean hasSaved(long offset) {
    return decision.reason().needsSave() && offset >= decision.saveFrom();
  }

  /// Whether a later decision is still the same one.
  public boolean isFor(Decision later) {
    return later instanceof SaveThenTruncate it
        && it.offset() == decision.offset()
        && it.endOffset() == decision.endOffset()
        && it.reason() == decision.reason();
  }

  @Override
  public String toString() {
    return "the receipt for " + decision;
  }
}

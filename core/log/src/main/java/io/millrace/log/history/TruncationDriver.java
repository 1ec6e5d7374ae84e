package io.millrace.log.history;

import io.millrace.log.history.Decision.SaveThenTruncate;
import io.millrace.runtime.Invariant;
import java.util.function.Function;

/// Saves records, and then has them truncated. The steps may block, or return a future: `R` is
/// their result. If the save fails, nothing is truncated.
public final class TruncationDriver {

  /// Where a save has put the records.
  public enum Saved {
    TRASH,
    SIDE_TOPIC,
    /// Nowhere, because the operator has turned the trash off.
    TRASH_DISABLED,
    /// Nowhere, because the disk is full. The loss is reported.
    NO_SPACE
  }

  public interface Saver<R> {
    /// Calls `then` once the records from `saveFrom` on are durable, and not at all on a failure.
    R save(SaveThenTruncate decision, Function<Saved, R> then);
  }

  private TruncationDriver() {}

  /// @param truncate must do nothing if the copy has changed since the decision
  public static <R> R run(
      SaveThenTruncate decision, Saver<R> saver, Function<Receipt, R> truncate) {
    if (!decision.reason().needsSave()) {
      return truncate.apply(new Receipt(decision));
    }
    return saver.save(
        decision,
        saved -> {
          Invariant.check(
              saved != Saved.NO_SPACE || decision.reason() != TruncationReason.CONFLICT,
              "the records of a conflict are saved, or stay in the log");
          return truncate.apply(new Receipt(decision));
        });
  }
}

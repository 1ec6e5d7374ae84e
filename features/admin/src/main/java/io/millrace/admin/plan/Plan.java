package io.millrace.admin.plan;

import io.millrace.admin.client.CallFailure;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The preview of a change. Making a plan changes nothing.
///
/// @param command the equivalent `millrace` command; null if no command does exactly the same
/// @param confirm the name that a console user must type; null if no data is lost
/// @param blocked the reason that the change cannot be applied now; null if it can
public record Plan(
    String title,
    List<Row> rows,
    @Nullable String command,
    @Nullable String confirm,
    @Nullable String blocked,
    Review review)
    implements Reviewed {
  public Plan(
      String title,
      List<Row> rows,
      @Nullable String command,
      @Nullable String confirm,
      @Nullable String blocked) {
    this(title, rows, command, confirm, blocked, Review.SAFE);
  }

  /// One changed item, with its current and its new value.
  ///
  /// @param means the effect
  /// @param loses the data that is lost; null if none
  public record Row(
      String what,
      @Nullable String now,
      @Nullable String then,
      @Nullable String means,
      @Nullable String loses) {}

  /// Applies a plan. May block.
  @FunctionalInterface
  public interface Work {
    /// @throws CallFailure if the change is no longer possible
    /// @throws IOException if the work stopped because the caller disconnected
    Done run(Progress progress) throws CallFailure, IOException, InterruptedException;
  }

  /// Receives the progress of a long change.
  @FunctionalInterface
  public interface Progress {
    /// @throws IOException if the caller has disconnected, which stops the work
    void tell(long done, long total) throws IOException;
  }

  /// The result of a change.
  ///
  /// @param undo the command that reverts it; null if there is none
  public record Done(String done, @Nullable String undo) {}

  /// This plan, blocked for `reason` unless that is null.
  public Plan blockedBy(@Nullable String reason) {
    return reason == null ? this : new Plan(title, rows, command, confirm, reason, review);
  }

  /// This plan with the broker's review. A refusal blocks it.
  public Plan reviewed(Review result) {
    return new Plan(
        title,
        rows,
        command,
        confirm,
        blocked == null && !result.refusals().isEmpty()
            ? String.join(" ", result.refusals())
            : blocked,
        result);
  }

  public PlannedChange with(Work work) {
    return new PlannedChange(this, work);
  }
}

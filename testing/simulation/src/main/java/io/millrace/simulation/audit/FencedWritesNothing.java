package io.millrace.simulation.audit;

import org.apache.kafka.common.protocol.Errors;

/// Once a transactional id's producer has been given an epoch, whatever leaves with an earlier one
/// is refused.
public final class FencedWritesNothing {

  private final String transactionalId;
  private short newest = -1;

  public FencedWritesNothing(String transactionalId) {
    this.transactionalId = transactionalId;
  }

  public String transactionalId() {
    return transactionalId;
  }

  /// One of the id's processes has heard of its epoch.
  public void given(short epoch) {
    newest = (short) Math.max(newest, epoch);
  }

  /// A request leaves, with epoch −1 where the producer has none yet.
  ///
  /// @return to be told the answer
  public Answer asks(short epoch) {
    short known = newest;
    return error -> {
      if (error == Errors.NONE && epoch >= 0 && epoch < known) {
        throw new InvariantBroken(
            FencedWritesNothing.class,
            String.format(
                "%s: epoch %d was given out, and then a request with %d taken",
                transactionalId, known, epoch));
      }
    };
  }

  /// Hears how a request was answered.
  @FunctionalInterface
  public interface Answer {
    void is(Errors error);
  }
}

package io.millrace.server.api.data;

import io.millrace.log.append.BatchOpening;
import io.millrace.replication.partition.AppendResult;
import io.millrace.runtime.Invariant;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// How far a connection has come with the Produce request that it handles. While the request waits
/// it stays in the receive buffer, and is read again from its beginning afterwards.
///
/// ```
/// NEW                    --partitions are new to its transaction--> AWAITING_COORDINATOR
/// AWAITING_COORDINATOR   --the coordinator has answered-->          VERIFIED
/// NEW, VERIFIED, OPENED  --a batch takes long to open-->            AWAITING_OPENING
/// AWAITING_OPENING       --a worker has opened it-->                OPENED
/// NEW, VERIFIED, OPENED  --this broker leads in a moment-->         NEW, VERIFIED, VERIFIED
/// NEW, VERIFIED, OPENED  --each batch is stored or refused-->       NEW
/// ```
///
/// Belongs to the connection's loop.
final class ProduceProgress {

  private enum State {
    NEW,
    AWAITING_COORDINATOR,
    VERIFIED,
    AWAITING_OPENING,
    OPENED
  }

  private final PendingRetries retries = new PendingRetries();

  private State state = State.NEW;

  /// What stands against the request, or against partitions of it.
  private ProduceRefusals refusals = ProduceRefusals.NONE;

  /// The response so far, of a request that waits for a worker.
  private @Nullable PendingProduce begun;

  private @Nullable BatchOpening opened;
  private @Nullable AppendResult appended;

  private void move(State to, State... from) {
    Invariant.check(
        Arrays.asList(from).contains(state), "a Produce request goes from %s to %s", state, to);
    state = to;
  }

  /// Whether nobody has looked yet at what its transaction needs.
  boolean isNew() {
    return state == State.NEW;
  }

  void awaitCoordinator() {
    move(State.AWAITING_COORDINATOR, State.NEW);
  }

  void verified(ProduceRefusals found) {
    move(State.VERIFIED, State.NEW, State.AWAITING_COORDINATOR);
    refusals = found;
  }

  ProduceRefusals refusals() {
    return refusals;
  }

  boolean isTransactional() {
    return refusals != ProduceRefusals.NONE;
  }

  PendingRetries retries() {
    return retries;
  }

  void awaitOpening(PendingProduce soFar) {
    move(State.AWAITING_OPENING, State.NEW, State.VERIFIED, State.OPENED);
    begun = soFar;
  }

  /// A [SlowAppend] passes through the same states as an opening.
  void appended(AppendResult result) {
    move(State.OPENED, State.AWAITING_OPENING);
    appended = result;
  }

  /// Returns its result once, for the first partition that is not decided.
  @Nullable AppendResult takeAppended() {
    AppendResult taken = appended;
    appended = null;
    return taken;
  }

  void opened(BatchOpening opening) {
    move(State.OPENED, State.AWAITING_OPENING);
    opened = opening;
  }

  /// Gives the response so far once; null where the request is at its beginning.
  @Nullable PendingProduce takeBegun() {
    PendingProduce taken = begun;
    begun = null;
    return taken;
  }

  /// Gives the opened batch once, for the first partition that is not decided.
  @Nullable BatchOpening takeOpened() {
    BatchOpening taken = opened;
    opened = null;
    return taken;
  }

  /// The request waits for metadata, and nothing of it is stored.
  void restart() {
    if (state == State.OPENED) {
      state = State.VERIFIED;
    }
  }

  /// The request is decided: the next one is new.
  void end() {
    state = State.NEW;
    refusals = ProduceRefusals.NONE;
  }
}

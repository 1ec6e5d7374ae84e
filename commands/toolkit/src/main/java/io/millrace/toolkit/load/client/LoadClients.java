package io.millrace.toolkit.load.client;

import java.util.Optional;
import java.util.function.Consumer;

/// All clients of a load. One thread controls them; any may close them.
///
/// The methods throw `CommandFailure` once a client has met an error that no retry overcomes.
public interface LoadClients extends AutoCloseable {

  /// What a step still waits for.
  ///
  /// @param isSending whether records remain to be sent or acknowledged
  /// @param isWaiting whether any of them is due already
  /// @param lag the acknowledged offsets that consumers have yet to read
  record Backlog(boolean isSending, boolean isWaiting, long lag) {
    public boolean isEmpty() {
      return !isSending && lag == 0;
    }
  }

  /// The connections that cannot carry load yet.
  long unready();

  /// Makes this many batches due, at `rate` per second from now.
  void start(double rate, long batches);

  /// No further record becomes due.
  void cancel();

  /// Has the groups commit their positions, and returns how many members have yet to do so.
  long flushCommits();

  /// The acknowledged commits so far.
  long commits();

  Backlog backlog();

  /// Passes on what was counted since the last call. The tally is reused afterwards.
  void collect(Consumer<Tally> receiver);

  /// The CPU time of each of the clients' threads so far.
  long[] cpuNanos();

  /// The last error that a client has retried after.
  Optional<String> lastProblem();

  /// Compares what the consumers have read with what was acknowledged. Call it with an empty
  /// backlog, or after [#close].
  ///
  /// @param hasStalled whether the consumers have made no progress for a long time. Only then does
  ///   a leader's lower end offset show a loss: it lags briefly after an election.
  Verdict verdict(boolean hasStalled);

  /// By partition, the offset behind the last acknowledged record. Call it as [#verdict].
  long[] endOffsets();

  @Override
  void close();
}

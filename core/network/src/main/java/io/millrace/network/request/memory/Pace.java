package io.millrace.network.request.memory;

/// Whether a client that holds memory goes on: looked at every second while others wait for memory.
public final class Pace {

  /// So long others wait before anybody has to give way.
  private static final long PATIENCE_NANOS = 10_000_000_000L;

  /// Then a client does that moves fewer than [#LEAST_BYTES] in this time.
  private static final long SILENCE_NANOS = 3_000_000_000L;

  private static final int LEAST_BYTES = 64 * 1024;

  /// A request or an answer may take so long, and another second for each megabyte: Kafka's clients
  /// give up after 30 seconds, too (`request.timeout.ms`).
  private static final long WHOLE_NANOS = 30_000_000_000L;

  private static final long NANOS_A_BYTE = 1_000;

  private long begunNanos;
  private long movedNanos;
  private long moved;
  private int turn;

  /// A look at a client of which nothing is expected now.
  public void rest(long nowNanos) {
    begunNanos = nowNanos;
    movedNanos = nowNanos;
  }

  /// @param sinceNanos when others began to wait
  /// @param currentTurn counts the requests and answers that this client has finished
  /// @param currentMoved changes with each byte that it sends or takes
  /// @param wholeBytes what it holds memory for
  public boolean isTooSlow(
      long nowNanos, long sinceNanos, int currentTurn, long currentMoved, long wholeBytes) {
    if (turn != currentTurn) {
      turn = currentTurn;
      rest(nowNanos);
    }
    if (Math.abs(currentMoved - moved) >= LEAST_BYTES) {
      moved = currentMoved;
      movedNanos = nowNanos;
    }
    boolean isSilent = nowNanos - movedNanos >= SILENCE_NANOS;
    return (isSilent && nowNanos - sinceNanos >= PATIENCE_NANOS)
        || nowNanos - Math.max(begunNanos, sinceNanos) >= WHOLE_NANOS + wholeBytes * NANOS_A_BYTE;
  }
}

package io.millrace.runtime;

/// How the files and sockets that the process may have open are shared out, so that neither
/// partitions nor connections can use up what the other needs.
///
/// | share | for |
/// |---|---|
/// | [#OWN] | the process itself: its jars, loops, the metadata log, connections to other nodes |
/// | half of the rest | connections of clients |
/// | the other half | the files of logs that were used last |
///
/// @param limit of the process (`ulimit -n`)
public record OpenFileShares(long limit) {

  private static final int OWN = 256;

  /// What a node takes however low the limit is: it may get by with fewer files.
  private static final int LEAST = 16;

  public int connections() {
    return half();
  }

  public int files() {
    return half();
  }

  private int half() {
    return Math.clamp((limit - OWN) / 2, LEAST, Integer.MAX_VALUE);
  }
}

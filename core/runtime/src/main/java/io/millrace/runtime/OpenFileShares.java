package io.millrace.runtime;

/// How the files and sockets that the process may have open are shared out, so that neither
/// partitions nor connections can use up what the other needs.
///
/// | share | for |
/// |---|---|
/// | [#OWN] | the process itself: its jars, loops, the metadata log, other nodes, HTTP |
/// | up to 15/16 of the rest | connections of clients |
/// | what sockets leave of the rest, up to half | the files of logs that were used last |
///
/// @param limit of the process (`ulimit -n`)
public record OpenFileShares(long limit) {

  private static final int OWN = 256;

  /// What a node takes however low the limit is: it may get by with fewer files.
  private static final int LEAST = 16;

  private static final int MAX_HTTP_CONNECTIONS = 256;

  public int connections() {
    return clamp((limit - OWN) / 16 * 15);
  }

  /// For each HTTP listener. From a limit of 8,192 on, clients leave enough for the maximum.
  public int httpConnections() {
    return Math.clamp(limit / 32, LEAST, MAX_HTTP_CONNECTIONS);
  }

  /// The share of logs while so many sockets are open.
  public int files(int sockets) {
    return clamp(Math.min((limit - OWN) / 2, limit - OWN - sockets));
  }

  private static int clamp(long share) {
    return Math.clamp(share, LEAST, Integer.MAX_VALUE);
  }
}

package io.millrace.metadata.identity;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.jspecify.annotations.Nullable;

/// Restricts votes beyond Raft's rule, which assumes that no voter ever loses its log.
///
/// 1. No candidate is elected whose log ends before a commit that a running node has reported.
/// 2. A voter that is behind may have been part of any majority. It votes only once it knows a log
///    from each such majority, or the logs of all voters, and only for the most recent of them.
/// 3. Empty voters form a cluster only if no known node has been part of one.
///
/// Owned by the loop `raft`.
public final class ElectionGuard {
  /// Rules 1 and 3 ignore a node that has been silent for so long.
  static final long EXPIRY_MS = 10_000;

  private static final int MAX_NODES = 8_192;

  private record Report(
      OffsetAndEpoch logEnd,
      OffsetAndEpoch committed,
      boolean joined,
      boolean behind,
      long timeMs) {}

  private final LinkedHashMap<Integer, Report> reports = new LinkedHashMap<>();

  public void onState(PeerState peer, long nowMs) {
    put(
        peer.process().nodeId(),
        new Report(peer.logEnd(), peer.commit().end(), peer.joined(), peer.behind(), nowMs));
  }

  /// A candidate that sends no [PeerState] still reveals the end of its log.
  public void onCandidate(int nodeId, OffsetAndEpoch logEnd, long nowMs) {
    put(nodeId, new Report(logEnd, CommitPoint.NONE.end(), false, false, nowMs));
  }

  private void put(int nodeId, Report report) {
    reports.putLast(nodeId, report);
    if (reports.size() > MAX_NODES) {
      reports.pollFirstEntry();
    }
  }

  /// The reason why this node must not vote for a candidate, which may be itself; null if it may.
  public @Nullable String objection(
      PeerState self, List<Integer> voters, OffsetAndEpoch candidate, long nowMs) {
    boolean clusterExists = self.joined();
    for (var entry : reports.entrySet()) {
      Report report = entry.getValue();
      if (nowMs - report.timeMs() < EXPIRY_MS) {
        if (candidate.compareTo(report.committed()) < 0) {
          return "node "
              + entry.getKey()
              + " has committed metadata that the candidate lacks. If no voter has it, copy"
              + " that node's __cluster_metadata-0 to the stopped voters";
        }
        clusterExists |= report.joined();
      }
    }
    return self.behind() && clusterExists
        ? objectionWhileBehind(self.process().nodeId(), voters, candidate)
        : null;
  }

  private @Nullable String objectionWhileBehind(
      int nodeId, List<Integer> voters, OffsetAndEpoch candidate) {
    List<Integer> unknown = new ArrayList<>();
    int intact = 0;
    for (int voter : voters) {
      if (voter == nodeId) {
        continue;
      }
      Report report = reports.get(voter);
      if (report == null) {
        unknown.add(voter);
      } else if (candidate.compareTo(report.logEnd()) < 0) {
        return "voter " + voter + " has a more recent metadata log than the candidate";
      } else if (!report.behind()) {
        intact++;
      }
    }
    int majority = voters.size() / 2 + 1;
    if (!unknown.isEmpty() && intact <= voters.size() - majority) {
      return "its metadata log is empty or was restored, and voters "
          + unknown
          + " may have newer metadata. Start them, on empty disks if theirs are lost";
    }
    return candidate.offset() == 0
        ? "the cluster has data, but no voter has its metadata. Restore __cluster_metadata-0"
        : null;
  }
}

package io.millrace.admin.link;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.millrace.admin.plan.Risk;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One step in the history of a link in one cluster. The last entry is the link's current state.
///
/// @param sequence from 1; 0 stands for a source that has not stored the link
/// @param decision the logical time of the last command that made this cluster the primary
/// @param seen the last decision of the remote cluster that this one has followed or overruled
/// @param accepted the risks that the operator has accepted with this command
/// @param timeoutMs of a planned switch: in its entries, and in the one that cancels it when it has
///   timed out. Otherwise null
public record LedgerEntry(
    int sequence,
    long timeMs,
    Cause cause,
    LinkState state,
    int epoch,
    int decision,
    int seen,
    ClusterIdentity remote,
    List<String> accepted,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long timeoutMs) {

  /// The names are stored.
  public enum Cause {
    /// An earlier release has changed the link, so the preceding history is unknown.
    UNKNOWN,
    CREATE,
    PAUSE,
    RESUME,
    PROMOTE,
    REVERSE,
    FAILOVER,
    /// The remote cluster has requested the change.
    REMOTE,
    /// The brokers have finished the work of the previous state.
    COMPLETED,
    /// The link has learned the remote cluster's incarnation.
    IDENTIFIED
  }

  public boolean accepts(Risk.Kind risk) {
    return accepted.contains(risk.toString());
  }
}

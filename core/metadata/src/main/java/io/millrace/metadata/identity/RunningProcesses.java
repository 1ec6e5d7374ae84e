package io.millrace.metadata.identity;

import java.util.LinkedHashMap;
import org.apache.kafka.raft.ReplicaKey;

/// Admits one process for each metadata directory. Every node fetches metadata continuously, so a
/// second process at another location waits until the first is silent. If the first stays active,
/// the second is a duplicate. A node that cannot fetch metadata does not register either.
///
/// Owned by the loop `raft`.
public final class RunningProcesses {
  /// Three times the longest wait of a fetch.
  static final long SILENCE_MS = 1_500;

  /// Two processes that overlap for so long are both running; it was not a delayed request.
  static final long OVERLAP_MS = 3_000;

  /// A process this young yields to an older one: it may only have reached this node first.
  static final long PROBATION_MS = 30_000;

  private static final int MAX_NODES = 8_192;

  public sealed interface Verdict {}

  public record Admitted() implements Verdict {}

  public record Waiting() implements Verdict {}

  public record Duplicate(NodeProcess original) implements Verdict {}

  private static final class Owner {
    private final NodeProcess process;
    private long startedMs;
    private long heardMs;
    private long contestedSinceMs;
    private long contestedUntilMs = Long.MIN_VALUE;

    Owner(NodeProcess process) {
      this.process = process;
    }
  }

  private final LinkedHashMap<ReplicaKey, Owner> owners = new LinkedHashMap<>();

  /// Called for each message of a process.
  public Verdict onMessage(NodeProcess process, long uptimeMs, long nowMs) {
    ReplicaKey key = ReplicaKey.of(process.nodeId(), process.directoryId());
    long startedMs = nowMs - uptimeMs;
    Owner owner = owners.get(key);
    if (owner != null && owner.process.location() != process.location()) {
      boolean yields = nowMs - owner.startedMs < PROBATION_MS && startedMs < owner.startedMs;
      if (!yields && nowMs - owner.heardMs < SILENCE_MS) {
        return contest(owner, startedMs, nowMs);
      }
      owner = null;
    }
    if (owner == null) {
      owner = new Owner(process);
    }
    owner.startedMs = startedMs;
    owner.heardMs = nowMs;
    owners.putLast(key, owner);
    if (owners.size() > MAX_NODES) {
      owners.pollFirstEntry();
    }
    return new Admitted();
  }

  private static Verdict contest(Owner owner, long startedMs, long nowMs) {
    if (owner.contestedUntilMs < startedMs) {
      owner.contestedSinceMs = nowMs;
    }
    owner.contestedUntilMs = nowMs;
    return owner.heardMs - owner.contestedSinceMs >= OVERLAP_MS
        ? new Duplicate(owner.process)
        : new Waiting();
  }
}

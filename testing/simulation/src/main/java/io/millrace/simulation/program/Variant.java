package io.millrace.simulation.program;

import java.util.List;

/// How a client of a [ClientKind] runs. The model applies the rules of its kind.
public enum Variant {
  /// One process, with one request at a time.
  SIMPLE,
  /// Batches, some compressed, with five requests in flight per broker.
  PIPELINED(ClientKind.PLAIN, ClientKind.IDEMPOTENT),
  /// The same with a fixed client id, which can have a quota.
  LIMITED(ClientKind.IDEMPOTENT),
  /// Pipelined with `acks=1` and without retries. Only `ReplacedLeadersLoseNothing` applies.
  ACKS_ONE(ClientKind.PLAIN),
  /// The same with `acks=0`.
  ACKS_ZERO(ClientKind.PLAIN),
  /// `acks=1` with retries, which may store records twice.
  ACKS_ONE_RETRIED(ClientKind.PLAIN),
  /// Two processes that fence each other, freeze, crash, and abandon their transactional id.
  CRASHING(ClientKind.TRANSACTIONAL, ClientKind.OLD_TRANSACTIONAL),
  /// Keeps running when its topic leaves the cluster, and holds its batch until the topic returns.
  SLOW(ClientKind.COPIER),
  /// Three members that share all partitions, and leave, freeze and crash.
  CLASSIC_GROUP(ClientKind.CONSUMER, ClientKind.COPIER),
  /// The same with the protocol of KIP-848.
  CONSUMER_GROUP(ClientKind.CONSUMER, ClientKind.COPIER),
  /// The group has `share.order=key`.
  ORDERED(ClientKind.SHARE_CONSUMER);

  private final List<ClientKind> kinds;

  Variant(ClientKind... kinds) {
    this.kinds = List.of(kinds);
  }

  public boolean appliesTo(ClientKind kind) {
    return this == SIMPLE || kinds.contains(kind);
  }

  /// Whether its acknowledgements survive a crash.
  public boolean isAcknowledged() {
    return acks() == -1;
  }

  public short acks() {
    return (short) (this == ACKS_ZERO ? 0 : this == ACKS_ONE || this == ACKS_ONE_RETRIED ? 1 : -1);
  }

  public boolean retries() {
    return this != ACKS_ONE && this != ACKS_ZERO;
  }

  public boolean hasMembers() {
    return this == CLASSIC_GROUP || this == CONSUMER_GROUP;
  }

  public int processes(ClientKind kind) {
    return hasMembers()
        ? 3
        : this == CRASHING || (this == PIPELINED && kind == ClientKind.IDEMPOTENT) ? 2 : 1;
  }
}

package io.millrace.simulation.scenario;

import java.util.EnumSet;

/// Presets of clients and steps.
public enum Workload {
  /// Idempotent producers, acks=all, up to five requests in flight, repeated until acknowledged.
  IDEMPOTENT,
  /// A producer without sequences, acks=all, that repeats: nothing lost, duplicates allowed.
  AT_LEAST_ONCE,
  /// A producer with acks=1 and one with acks=0.
  UNSAFE,
  /// A consumer of assigned partitions that reads along and sometimes seeks back.
  READER,
  /// A group of three members with the classic protocol.
  CLASSIC_GROUP,
  /// A group of three members with the protocol of KIP-848.
  CONSUMER_GROUP,
  /// An administrator: topics come and go, leaders move, settings change.
  ADMIN,
  /// Deletes the beginnings of partitions.
  DELETE_RECORDS,
  /// Transactional producers that crash, one producer without transactions, a consumer, and a group
  /// of copiers.
  TRANSACTIONS,
  /// A client of ill will: broken and unfinished requests, answers that are not read. The others
  /// must not notice.
  HOSTILE,
  /// A client without rights that tries everything, and one whose right to read comes and goes. The
  /// nodes have Kafka's authorizer then.
  STRANGER,
  /// A producer and a reader with quotas, and an administrator who changes these.
  QUOTAS,
  /// Like [#MIXED], but every shared topic is tiered. Runs only when named.
  TIERED,
  /// A share group with dead letters, whose workers freeze and crash. Runs only when named.
  QUEUE,
  /// Applications that flood a broker, whose work then takes time, and that make up ids. Not part
  /// of `all`.
  STORMS,
  /// Shared topics with a random subset of all features and clients. Runs only when named.
  MIXED,
  /// Random commands on shared topics, mistakes included. Runs only when named.
  OPERATOR,
  /// Slow clients on shared topics, and brokers with the default timers. Runs only when named.
  BACKGROUND;

  /// The workloads that `all` selects and that explorations draw from.
  public static EnumSet<Workload> general() {
    return EnumSet.range(IDEMPOTENT, QUOTAS);
  }
}

package io.millrace.simulation.client;

import io.millrace.runtime.World;
import org.apache.kafka.common.protocol.ApiKeys;

/// Which versions of the protocol a client speaks.
public enum ClientSoftware {
  /// The newest of everything. Brokers add partitions to its transactions, and each end gives the
  /// producer its next epoch (KIP-890).
  NEWEST,

  /// Transactions as Kafka 3.7's clients have them: the coordinator is told of each partition and
  /// group before anything is written there, and the producer keeps its epoch.
  OLDER;

  /// What runs in that world: the newest, unless it is a process with something else.
  static ClientSoftware in(World world) {
    return world instanceof ClientProcess process ? process.software() : NEWEST;
  }

  short version(ApiKeys api) {
    return this == NEWEST
        ? api.latestVersion(false)
        : switch (api) {
          case PRODUCE -> 10;
          case INIT_PRODUCER_ID -> 4;
          case ADD_PARTITIONS_TO_TXN, ADD_OFFSETS_TO_TXN, TXN_OFFSET_COMMIT, END_TXN -> 3;
          default -> api.latestVersion(false);
        };
  }
}

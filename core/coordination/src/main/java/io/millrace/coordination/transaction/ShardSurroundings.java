package io.millrace.coordination.transaction;

import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.common.TransactionVersion;

/// What shards know of their node. Called on the shard's loop.
interface ShardSurroundings {

  /// Wall-clock time, which never goes back.
  long nowMs();

  /// See [io.millrace.runtime.Clock#expiryMs].
  long expiryMs();

  /// One that no producer of the cluster has had; −1 where none is at hand yet.
  long nextProducerId();

  /// The cluster's `transaction.version`.
  TransactionVersion version();

  default short valueVersion() {
    return version().transactionLogValueVersion();
  }

  /// Of this node's image.
  long metadataOffset();

  /// See [RestorableTopics#deletedSince].
  List<Uuid> deletedTopics(Transaction transaction);

  /// Whether the metadata was just restored, and the transaction includes a topic of a cluster
  /// link. If the restore has undone a switch, the next one aborts the records in that topic.
  boolean mayRepeatSwitch(Transaction transaction);

  /// In which the shard writes.
  int leaderEpoch(TopicPartition shard);

  /// The shard has replayed its log.
  void onLoaded(TopicPartition shard);

  void onUnloaded(TopicPartition shard);
}

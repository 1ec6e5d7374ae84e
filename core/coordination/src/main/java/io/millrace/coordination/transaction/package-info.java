/// The transaction coordinator: which transactional ids there are, who may use them, and which
/// partitions take part in a transaction until all of them know how it ended (KIP-98, KIP-890).
///
/// ```
///  InitProducerId, AddPartitionsToTxn, EndTxn --> TransactionCoordinator --> TransactionShard
///                                                        |                  (one a partition of
///                                      decided and committed                 __transaction_state)
///                                                        v
///                                  MarkerSender --WriteTxnMarkers--> the partitions' leaders
/// ```
///
/// A shard is a state machine over its log: [io.millrace.coordination.transaction.Transaction] is
/// the last record of an id. Kafka's runtime hosts it
/// ([io.millrace.coordination.shard.ShardHosting]), as it does the group coordinator's. An end is
/// decided when its record is committed; the markers that follow carry the shard's leader epoch, by
/// which partitions refuse those of a former coordinator.
///
/// [io.millrace.coordination.transaction.CoordinatorVerifier] is the other side: what a broker asks
/// of transactions' coordinators before its partitions take a first batch.
@NullMarked
package io.millrace.coordination.transaction;

import org.jspecify.annotations.NullMarked;

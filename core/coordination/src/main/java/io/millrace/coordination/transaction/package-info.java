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
///
/// **A shard writes with the leader epoch in which it was loaded,** as group shards do. Otherwise a
/// node that loses and regains leadership could write from stale state. Markers carry that epoch.
///
/// **A partition is added before its first batch is stored** (KIP-890). The request waits in the
/// receive buffer for the coordinator. The log caches the verification until the marker arrives
/// (`Verifications`), so a late batch is rejected and cannot create a hanging transaction.
///
/// **A broker writes up to 20 markers on the connection's loop.** A larger request, or one for a
/// slow disk, goes to a service loop, and later ones follow it there to keep their order.
@NullMarked
package io.millrace.coordination.transaction;

import org.jspecify.annotations.NullMarked;

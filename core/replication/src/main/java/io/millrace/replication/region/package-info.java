/// The regions of brokers, and which of the links between them work. Control plane.
///
/// After a one-way failure from the controller, the timeout of the metadata fetch also closes the
/// heartbeats' connection, so the broker's session ends.
///
/// The third region relays transaction requests across a cut. AddPartitionsToTxn and
/// WriteTxnMarkers carry their target and a sequence number in a tagged field
/// (`io.millrace.replication.region.RouteTag`). The target rejects a marker that its retry has
/// overtaken, because it could end a later transaction.
@NullMarked
package io.millrace.replication.region;

import org.jspecify.annotations.NullMarked;

package io.millrace.coordination.transaction;

import java.util.List;

/// The outcome of a shard's operation.
///
/// @param endings the transactions whose markers are sent once the operation is committed
record Decision<T>(T answer, List<Ending> endings) {}

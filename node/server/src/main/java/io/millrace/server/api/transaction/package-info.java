/// The APIs of transactions and producer ids, answered by
/// [io.millrace.coordination.transaction.TransactionCoordinator].
///
/// An older client does not know every error: it gets the nearest one that it knows.
@NullMarked
package io.millrace.server.api.transaction;

import org.jspecify.annotations.NullMarked;

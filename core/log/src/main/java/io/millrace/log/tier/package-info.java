/// What a log hands to tiered storage, and what it takes from there. [io.millrace.log.Tierable] is
/// the log's side of it.
///
/// A tiered replica keeps a spare of the producer snapshot at its local start. Other snapshots can
/// be rebuilt from local batches, but only this one has the transactions that began in remote
/// segments. A follower's segment boundaries differ from the leader's, so the store has no matching
/// snapshot.
@NullMarked
package io.millrace.log.tier;

import org.jspecify.annotations.NullMarked;

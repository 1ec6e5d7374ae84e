/// Fetch sessions (KIP-227): the partitions that each reader fetches, and which of them have
/// changed.
///
/// A request costs what has changed, not what the session holds. A connection that fetches without
/// a session has a private one, so its subscriptions also stand between requests. Data-plane
/// dialect: a request that names the same partitions as the last one allocates nothing.
@NullMarked
package io.millrace.replication.session;

import org.jspecify.annotations.NullMarked;

/// Incremental fetch sessions (KIP-227): what the leader's side remembers of each reader.
///
/// A session knows which of its partitions have moved on, so that a fetch looks at no others.
@NullMarked
package io.millrace.replication.session;

import org.jspecify.annotations.NullMarked;

/// What changed in the cluster, as lines of a node's log: each says from what, to what, and why.
///
/// Leaders have theirs in `io.millrace.replication.hosted`, since only a replica knows its offset.
@NullMarked
package io.millrace.server.changes;

import org.jspecify.annotations.NullMarked;

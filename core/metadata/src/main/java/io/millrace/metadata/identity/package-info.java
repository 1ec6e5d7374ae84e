/// Checks that a node's directories belong to this cluster, are current, and are used by one
/// process only. Raft assumes all three; restores, new disks and copies break them (decision 37).
@NullMarked
package io.millrace.metadata.identity;

import org.jspecify.annotations.NullMarked;

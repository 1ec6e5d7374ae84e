/// Replicas move from one log directory of this broker to another (AlterReplicaLogDirs, KIP-113).
@NullMarked
package io.millrace.replication.move;

import org.jspecify.annotations.NullMarked;

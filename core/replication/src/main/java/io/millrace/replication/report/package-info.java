/// Requests to the controller on behalf of partitions: changes of the ISR (AlterPartition), and log
/// directories of replicas (AssignReplicasToDirs).
@NullMarked
package io.millrace.replication.report;

import org.jspecify.annotations.NullMarked;

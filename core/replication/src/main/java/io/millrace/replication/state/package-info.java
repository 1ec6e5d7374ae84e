/// Values that describe a partition: its leader and in-sync replicas as the metadata has them, its
/// settings, and its status for monitoring.
@NullMarked
package io.millrace.replication.state;

import org.jspecify.annotations.NullMarked;

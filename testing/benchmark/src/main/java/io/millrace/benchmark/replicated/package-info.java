/// Runners that measure replication and transactions on three nodes, with Kafka's Java clients.
@NullMarked
package io.millrace.benchmark.replicated;

import org.jspecify.annotations.NullMarked;

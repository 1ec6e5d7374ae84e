/// Kafka's coordinator runtime over our logs and loops: it batches a shard's records, writes them,
/// and answers when they are committed.
@NullMarked
package io.millrace.coordination.shard;

import org.jspecify.annotations.NullMarked;

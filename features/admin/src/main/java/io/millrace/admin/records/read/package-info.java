/// Stored records of a topic, read from the leaders of its partitions.
///
/// Batches come as they are stored and are opened by [io.millrace.log.codec.RecordStream]. What a
/// batch claims of its sizes costs no memory, whoever wrote it. A Kafka consumer would allocate
/// what is claimed, here in a broker's process.
@NullMarked
package io.millrace.admin.records.read;

import org.jspecify.annotations.NullMarked;

/// Produce and Fetch in every version that Kafka 4.4 accepts, written and read in place. Speaks the
/// data-plane dialect: Kafka's generated classes would allocate dozens of objects per record.
@NullMarked
package io.millrace.toolkit.load.wire;

import org.jspecify.annotations.NullMarked;

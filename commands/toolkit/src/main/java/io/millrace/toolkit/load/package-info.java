/// Puts a load of many small clients on any Kafka-compatible cluster, and checks every record.
/// `millrace load` and the benchmark both run it.
@NullMarked
package io.millrace.toolkit.load;

import org.jspecify.annotations.NullMarked;

/// The clients of all rows: the generator of `millrace load` with prebuilt batches, and Kafka's
/// Java producer, consumer and admin client.
@NullMarked
package io.millrace.benchmark.load;

import org.jspecify.annotations.NullMarked;

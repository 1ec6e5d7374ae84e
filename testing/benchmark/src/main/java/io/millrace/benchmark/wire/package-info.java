/// Record batches for the load generator, and single requests that Kafka's clients cannot send.
@NullMarked
package io.millrace.benchmark.wire;

import org.jspecify.annotations.NullMarked;

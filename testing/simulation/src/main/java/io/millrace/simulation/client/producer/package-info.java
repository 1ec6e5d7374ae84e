/// Producers without transactions, as the Java client batches, numbers and retries.
@NullMarked
package io.millrace.simulation.client.producer;

import org.jspecify.annotations.NullMarked;

/// Applications that write in transactions, and consumers that read only what was committed.
@NullMarked
package io.millrace.simulation.client.transaction;

import org.jspecify.annotations.NullMarked;

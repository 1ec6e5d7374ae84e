/// Share groups in the simulator: workers, a producer, and the invariants of a queue.
@NullMarked
package io.millrace.simulation.queue;

import org.jspecify.annotations.NullMarked;

/// Share groups in the simulator: workers, and the invariant of their stored state.
@NullMarked
package io.millrace.simulation.queue;

import org.jspecify.annotations.NullMarked;

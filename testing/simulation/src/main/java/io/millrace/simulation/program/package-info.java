/// The input of a run, as values and as text: topology, topics, clients and timed steps.
@NullMarked
package io.millrace.simulation.program;

import org.jspecify.annotations.NullMarked;

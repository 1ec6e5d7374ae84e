/// The scenario of a run, as values: nodes, durability, clients, and the faults that are drawn for
/// it.
@NullMarked
package io.millrace.simulation.scenario;

import org.jspecify.annotations.NullMarked;

/// Counts the brokers' work in the simulator. The method and the current figures are in
/// `docs/internals/work-counts.md`.
@NullMarked
package io.millrace.simulation.work;

import org.jspecify.annotations.NullMarked;

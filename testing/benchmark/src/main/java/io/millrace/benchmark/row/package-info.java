/// The parts of a row: its nodes, its runner, and its figures. A `Trial` owns all that a runner
/// creates, so runners have no clean-up of their own.
@NullMarked
package io.millrace.benchmark.row;

import org.jspecify.annotations.NullMarked;

/// The load of `millrace load` on three nodes: many small clients, and the highest rate that stays
/// within a latency.
@NullMarked
package io.millrace.benchmark.fleet;

import org.jspecify.annotations.NullMarked;

/// Runs many seeds on all cores, reports what failed, and shrinks a failing scenario. A shell: it
/// may start threads and read the clock; the runs themselves are in loaders of their own and do
/// not.
@NullMarked
package io.millrace.simulation.explore;

import org.jspecify.annotations.NullMarked;

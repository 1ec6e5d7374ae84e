/// A simulated cluster: production nodes in one virtual world, and invariants over their inner
/// state, a class each.
@NullMarked
package io.millrace.simulation.cluster;

import org.jspecify.annotations.NullMarked;

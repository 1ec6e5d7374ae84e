/// Tiered storage as a part of a run: ties the store, the clients and the invariants to the
/// cluster.
@NullMarked
package io.millrace.simulation.tier;

import org.jspecify.annotations.NullMarked;

/// Injects the faults of a schedule into one cluster, within the bounds that it must survive.
@NullMarked
package io.millrace.simulation.fault;

import org.jspecify.annotations.NullMarked;

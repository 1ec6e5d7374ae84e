/// What all simulated clients have in common: connections that carry real requests, the cluster's
/// metadata as a Java client keeps it, and the machines that clients run on. What clients do lies
/// below, by purpose.
///
/// A client lives on one loop of the clients' machine and tells [io.millrace.simulation.audit] what
/// it sent, what it was promised and what it read. It never judges.
@NullMarked
package io.millrace.simulation.client;

import org.jspecify.annotations.NullMarked;

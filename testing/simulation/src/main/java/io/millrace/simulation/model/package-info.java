/// The model of the shared topics. It is fed by requests, responses and the faults that took
/// effect, and checks the clusters against the promises that they made before each command.
///
/// Every acknowledged record ends with one `Fate`, which `KeptOrReported` assigns. A record may be
/// absent only if an event names it: a `Removal` or a restore in the `FaultHistory`.
@NullMarked
package io.millrace.simulation.model;

import org.jspecify.annotations.NullMarked;

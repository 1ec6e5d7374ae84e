/// Returns a restarted broker to the ISRs and to its leaderships, as fast as it can serve them.
///
/// ## A restart
///
/// 1. The broker copies all its partitions. Its fetches mark those that can do without it, which
///    keeps them out of the ISR (`DeferredJoins`).
/// 2. Once unfenced, it removes the marks in steps (`io.millrace.server.rejoin`).
/// 3. After `leader.return.delay.ms`, its heartbeats claim its preferred leaderships, also in
///    steps, and the controller moves them.
@NullMarked
package io.millrace.server.rejoin;

import org.jspecify.annotations.NullMarked;

/// Verifies a node's wall clock against those of other nodes. [ClockCheck] polls them through
/// [ClockProbe], [ClockVote] evaluates the readings, and [VerifiedClock] serves the result.
///
/// A clock is represented by its *origin*: its wall time minus this process's monotonic time. An
/// origin stays constant unless the clock is set, so readings from different moments are
/// comparable.
@NullMarked
package io.millrace.server.clock;

import org.jspecify.annotations.NullMarked;

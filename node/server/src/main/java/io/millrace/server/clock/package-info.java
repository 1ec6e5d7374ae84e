/// Verifies a node's wall clock against those of other nodes. [ClockCheck] polls them through
/// [ClockProbe], [ClockVote] evaluates the readings, and [VerifiedClock] serves the result.
///
/// A clock is represented by its *origin*: its wall time minus this process's monotonic time. An
/// origin stays constant unless the clock is set, so readings from different moments are
/// comparable.
///
/// **The time travels in a tagged field of ApiVersions.** Every listener serves that request, it
/// needs no ACL, and nothing is stored, so rollback is unaffected. Kafka ignores the field and
/// abstains, except the quorum's leader, whose time DescribeQuorum reveals. In such a quorum an
/// unreachable minority abstains too, or one stopped controller would stop retention.
///
/// **A contradicted clock stays in doubt when the other node stops.** Otherwise restarting the
/// correct node of a pair would delete the data.
///
/// **A sole dedicated controller uses the time in its brokers' requests,** since it has no settings
/// to connect to them. That time may be unauthenticated, so it can only pause the removal of
/// expired tokens and old snapshots.
///
/// **Every read checks for a jump.** Polling alone would leave a window, so `Clock.expiryMs`
/// compares the wall clock with the monotonic clock. While in doubt it returns 0, which makes
/// nothing old.
///
/// **A time that is too late is safer than one that is too early.** Coordinators follow a forward
/// jump of the majority within a second, or commits made after a suspend would look old. Until that
/// comparison, commits get a retriable error. Their time never goes back, so the timestamp limits
/// of a topic do not apply to their records.
@NullMarked
package io.millrace.server.clock;

import org.jspecify.annotations.NullMarked;

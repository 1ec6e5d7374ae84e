/// The invariants of tiered topics. The reference is each partition's [History]: the batches on the
/// leader's disk at the time of their commit.
@NullMarked
package io.millrace.simulation.audit.tier;

import org.jspecify.annotations.NullMarked;

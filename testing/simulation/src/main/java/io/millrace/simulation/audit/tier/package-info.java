/// What must hold of tiered topics. The measure is each partition's [History]: its batches as they
/// lay on the leader's disk when they were committed.
@NullMarked
package io.millrace.simulation.audit.tier;

import org.jspecify.annotations.NullMarked;

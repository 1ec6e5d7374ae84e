/// Applies the invariants of tiering to the shared topics: a probe of the replicas and the catalog,
/// a reader, and restores from the bucket.
@NullMarked
package io.millrace.simulation.tier;

import org.jspecify.annotations.NullMarked;

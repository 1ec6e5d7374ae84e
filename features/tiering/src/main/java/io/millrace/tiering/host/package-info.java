/// What all parts of tiered storage share on one broker: settings, threads, the store, counters,
/// and the policy and operations of its partitions.
@NullMarked
package io.millrace.tiering.host;

import org.jspecify.annotations.NullMarked;

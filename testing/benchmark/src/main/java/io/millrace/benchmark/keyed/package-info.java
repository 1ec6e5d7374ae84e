/// Rows in which Java clients send keyed records to three nodes at a fixed rate. Keys spread the
/// records over all partitions, so batches are small.
@NullMarked
package io.millrace.benchmark.keyed;

import org.jspecify.annotations.NullMarked;

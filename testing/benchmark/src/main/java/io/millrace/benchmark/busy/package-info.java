/// Rows of a busy node: loads beside each other, cold readers, other threads that want the cores,
/// very many partitions, and a load that lasts.
@NullMarked
package io.millrace.benchmark.busy;

import org.jspecify.annotations.NullMarked;

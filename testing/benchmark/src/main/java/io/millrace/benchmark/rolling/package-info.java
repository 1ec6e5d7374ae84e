/// Latency over time while the nodes of a loaded cluster restart one after another.
@NullMarked
package io.millrace.benchmark.rolling;

import org.jspecify.annotations.NullMarked;

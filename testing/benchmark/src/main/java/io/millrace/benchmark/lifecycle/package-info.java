/// Runners that time starts and restarts, and measure the work of a node without client load.
@NullMarked
package io.millrace.benchmark.lifecycle;

import org.jspecify.annotations.NullMarked;

/// Runners that inject a fault into one node, and measure how long clients go without service.
@NullMarked
package io.millrace.benchmark.failover;

import org.jspecify.annotations.NullMarked;

/// Emulates long and failing network links on the loopback interface, for local clusters and
/// benchmarks.
@NullMarked
package io.millrace.runtime.real.proxy;

import org.jspecify.annotations.NullMarked;

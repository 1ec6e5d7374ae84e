/// Counts the work of real nodes that the simulator cannot see: Netty, TLS, the kernel and threads.
@NullMarked
package io.millrace.acceptance.work;

import org.jspecify.annotations.NullMarked;

/// Implements [io.millrace.runtime.DiskMonitor] for real threads. Decision 47 explains the design.
@NullMarked
package io.millrace.runtime.real.stall;

import org.jspecify.annotations.NullMarked;

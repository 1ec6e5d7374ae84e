/// Implements [io.millrace.runtime.DiskMonitor] for real threads. Decision 47 explains the design.
///
/// A connection loop yields for a disk call, and its carrier thread makes the call. Each call costs
/// a yield and a copy of at most 32 KiB. A larger write copies its first pages, and takes two
/// system calls. A yield with interpreted frames on the stack is slower and allocates, so the
/// launcher has the loop's outermost method compiled early.
///
/// The JDK has no public scheduler interface, so the launcher opens `java.lang` and
/// `jdk.internal.vm`. Without that, or without epoll, a loop hands each call to a helper thread:
/// the same behaviour, but slower. `jcmd PID Thread.print` shows a loop's stack under its carrier.
///
/// **Only waits for the disk count.** A call does not age while `/proc` shows its thread as
/// runnable, and probes subtract their run queue time (`KernelThread`).
///
/// **A worker never abandons a call,** because steps such as a segment swap cannot be undone
/// halfway. It releases the partition's guard while it waits (`SuspendedSteps`).
@NullMarked
package io.millrace.runtime.real.stall;

import org.jspecify.annotations.NullMarked;

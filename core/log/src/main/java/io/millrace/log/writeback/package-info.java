/// How appended records reach the device before a flush asks for them.
///
/// Each log reports its appends ([LogPace]). A thread hands those of a directory to the device
/// ([Backlog]). Where the device falls behind, the busiest logs tell their writers to wait. Else
/// the kernel would stop the thread that writes, and with it every client of that loop.
///
/// A flush writes indexes and snapshots without the log's guard, as [DeferredWrite]s.
///
/// Nothing here makes a record durable.
@NullMarked
package io.millrace.log.writeback;

import org.jspecify.annotations.NullMarked;

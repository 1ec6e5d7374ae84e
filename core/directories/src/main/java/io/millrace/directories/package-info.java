/// The log directories of a node: their locks, their checkpoint files, loading and closing, and the
/// timetable of duties in the background.
///
/// The duties themselves belong to the log: what retention deletes is decided by
/// [io.millrace.log.PartitionLog]. [io.millrace.directories.LogDirectories] is the entrance. Work
/// on a log goes through its [io.millrace.log.hosted.LogOwner], who holds the log's guard.
///
/// ## The boot marker
///
/// The marker `.millrace_boot` is reliable because:
///
/// - It is written only after a complete load, so an interrupted start leaves the previous one.
/// - An I/O error removes it, and so does corruption until it is repaired exactly.
/// - Logs that Kafka wrote since are recognized by their index files, which Kafka pads and trims.
///   They are checked in full.
///
/// Mount ids would not work: a restarted container gets new ones over the same page cache, and the
/// kernel reuses them. Data in a container's own file system is trusted only if the host has
/// unmounted no disk since. Without information in `/sys`, the node assumes a power failure.
///
/// ## Idle logs
///
/// **Logs announce their use.** The first append, read or role change after a quiet period puts a
/// log into its directory's active set. This costs one field test per request. The rotating file
/// audit also reactivates any log with pending work, so a missing announcement only delays it.
@NullMarked
package io.millrace.directories;

import org.jspecify.annotations.NullMarked;

/// The log directories of a node: their locks, their checkpoint files, loading and closing, and the
/// timetable of duties in the background.
///
/// The duties themselves belong to the log: what retention deletes is decided by
/// [io.millrace.log.PartitionLog]. [io.millrace.directories.LogDirectories] is the entrance. Work
/// on a log goes through its [io.millrace.log.hosted.LogOwner], who holds the log's guard.
@NullMarked
package io.millrace.directories;

import org.jspecify.annotations.NullMarked;

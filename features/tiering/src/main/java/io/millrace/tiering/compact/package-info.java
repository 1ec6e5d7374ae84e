/// Compaction of remote segments, as a stream through the cache. The rules are those of a local log
/// ([io.millrace.log.compact.CompactionPass]).
///
/// Only the leader compacts, and only remote segments. Local segments stay as they were written,
/// and leave the disk when their copies are compacted. So a reader always gets a compacted
/// beginning and a whole end, and no tombstone goes while an older value of its key is left.
@NullMarked
package io.millrace.tiering.compact;

import org.jspecify.annotations.NullMarked;

/// The search for corrupt bytes: stored records are read slowly in the background, while other
/// replicas can still replace what a disk has lost.
///
/// [io.millrace.directories.scrub.Scrubber] schedules the work of each directory,
/// [io.millrace.directories.scrub.LogScrub] goes through one,
/// [io.millrace.directories.scrub.SegmentScrub] judges the bytes. Reading is done on workers,
/// without any log's guard; what is found is noted in the log (from then on it is refused to
/// readers) and told to a [io.millrace.directories.scrub.ScrubListener], who knows other replicas.
/// Nothing here changes records. Decision 7 says why it is so.
@NullMarked
package io.millrace.directories.scrub;

import org.jspecify.annotations.NullMarked;

/// Reads the log directories of a stopped node for `millrace doctor`: sizes, offsets, damage, and
/// what the next start does about it.
///
/// Nothing here opens a log, and nothing writes. The walk over batches and the judgement of what
/// follows a bad one are those of recovery ([io.millrace.log.segment.SegmentRecovery]).
///
/// Called by `millrace doctor` only.
@NullMarked
package io.millrace.log.inspect;

import org.jspecify.annotations.NullMarked;

/// Decides which of two copies of a partition gives way. Control plane: pure functions, no I/O.
///
/// 1. [Histories] compares the copies, and returns a [Comparison].
/// 2. [Policy] turns that into a [Decision] for a [Role].
/// 3. [TruncationDriver] saves the records, and only then issues the [Receipt] that a truncation
///    requires.
///
/// The *local* copy is the one that may give way. See `docs/internals/history.md`.
@NullMarked
package io.millrace.log.history;

import org.jspecify.annotations.NullMarked;

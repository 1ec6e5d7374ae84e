/// Share groups at a partition's leader: sessions, record locks, acknowledgements and dead letters.
/// Membership and stored state are in `io.millrace.coordination`.
///
/// All sessions and share-partitions of a group live on one loop of the broker, so a fetch can
/// divide its record limit among partitions without locks.
@NullMarked
package io.millrace.sharing;

import org.jspecify.annotations.NullMarked;

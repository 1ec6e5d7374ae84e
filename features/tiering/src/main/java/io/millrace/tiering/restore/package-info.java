/// Reviews a restore of topics from the tier store, before it fences their owner (decision 45).
///
/// Overlapping restores are ordered by a compare-and-set of the reviewed owner, under a lock
/// object: its writer holds it if a listing shows no other. A lock that stays for about 20 s is
/// removed, so a restore reads the owner once more before it reports success. Under the same lock
/// it removes a marker that the compare-and-set includes. Restores that were reviewed before then
/// fail, and later reviews find the running cluster.
///
/// A takeover reads the manifest after it has written the owner record, so a deletion still in
/// progress affects no restored segment.
@NullMarked
package io.millrace.tiering.restore;

import org.jspecify.annotations.NullMarked;

/// Values that pass between a follower's partition and its fetcher: where to fetch on, what was
/// fetched, and where to truncate.
@NullMarked
package io.millrace.replication.follower;

import org.jspecify.annotations.NullMarked;

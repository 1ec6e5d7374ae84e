/// Corrupt ranges of logs are written again with the bytes that another replica has.
///
/// **Repairs use consumer fetches,** which return only committed data and do not count as follower
/// progress.
///
/// **A leader with a corrupt tail fetches with its own replica id.** Followers learn the high
/// watermark only from it, so they return all that they have. They are not told to truncate before
/// that.
///
/// **A slow read never counts as a missing copy,** because the leader would give up acknowledged
/// records. A follower that is still loading them into its page cache responds to its leader with
/// REQUEST_TIMED_OUT, and is asked again without a limit. Earlier releases send an empty response
/// instead, so the leader accepts one only if the next offset is out of range.
@NullMarked
package io.millrace.replication.repair;

import org.jspecify.annotations.NullMarked;

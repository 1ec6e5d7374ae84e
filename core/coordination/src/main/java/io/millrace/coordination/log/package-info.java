/// How coordinators read and write the partitions of `__consumer_offsets` and
/// `__transaction_state`.
@NullMarked
package io.millrace.coordination.log;

import org.jspecify.annotations.NullMarked;

/// The metrics of each part of a node: partitions, topics, the quorum, quotas, disks and others, a
/// class for each.
@NullMarked
package io.millrace.management.metrics.source;

import org.jspecify.annotations.NullMarked;

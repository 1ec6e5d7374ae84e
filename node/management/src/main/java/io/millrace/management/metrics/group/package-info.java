/// Groups in `/metrics`: how many there are, and how far each is behind, in records and in time.
///
/// Only a group's coordinator tells of it, so that sums over nodes count it once. It knows the ends
/// of partitions that this broker has; of others it asks the leaders. What an end was at earlier
/// scrapes says when a record was written, without reading it
/// ([io.millrace.management.metrics.group.EndHistory]). The time index tells of older records.
@NullMarked
package io.millrace.management.metrics.group;

import org.jspecify.annotations.NullMarked;

/// The policy that cluster links give to partitions, and the operations of a link on one partition.
///
/// Data-plane dialect: all of it runs under the partition's guard, on any thread.
@NullMarked
package io.millrace.linking.partition;

import org.jspecify.annotations.NullMarked;

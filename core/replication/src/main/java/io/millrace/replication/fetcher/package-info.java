/// Followers replicate from their leaders, with ordinary Fetch and in frames.
///
/// A fetcher hands what it receives to the [io.millrace.replication.partition.Partition], which
/// decides what to do with it.
@NullMarked
package io.millrace.replication.fetcher;

import org.jspecify.annotations.NullMarked;

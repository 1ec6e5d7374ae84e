/// Which remote segments serve a replica, and how their batches are read.
///
/// A segment is fetched in *pieces* of whole batches, each into a file of the cache. A fetch is
/// answered with a slice of that file, as from a local segment. No reader waits: it gets what is
/// there, or is woken when more is. A download goes on whether or not its reader still waits.
///
/// A range of whole batches is downloaded to a file and sent like a local segment, without entering
/// the heap. While the store fails, consumers wait instead of getting an error, because some
/// clients abandon all their partitions after one.
@NullMarked
package io.millrace.tiering.read;

import org.jspecify.annotations.NullMarked;

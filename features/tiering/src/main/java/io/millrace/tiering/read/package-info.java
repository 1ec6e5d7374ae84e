/// Which remote segments serve a replica, and how their batches are read.
///
/// A segment is fetched in *pieces* of whole batches, each into a file of the cache. A fetch is
/// answered with a slice of that file, as from a local segment. No reader waits: it gets what is
/// there, or is woken when more is. A download goes on whether or not its reader still waits.
@NullMarked
package io.millrace.tiering.read;

import org.jspecify.annotations.NullMarked;

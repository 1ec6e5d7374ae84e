/// The cluster's metadata on this node: images are built from committed records, given to listeners
/// in order, and written as snapshots.
@NullMarked
package io.millrace.metadata.image;

import org.jspecify.annotations.NullMarked;

/// Loads a coordinator shard: its log is read in slices and replayed without blocking a loop.
@NullMarked
package io.millrace.coordination.replay;

import org.jspecify.annotations.NullMarked;

/// Figures of the cluster, shared by all browsers: traffic, sizes, disks, health.
///
/// Nothing here has a thread. Whoever wants a figure that is old has it found anew ([Kept]), so
/// that a node pays nothing while nobody looks. Rates of the time between two looks are averages.
@NullMarked
package io.millrace.console.figures;

import org.jspecify.annotations.NullMarked;

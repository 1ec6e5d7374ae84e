/// `millrace size`: a capacity model that turns a workload into nodes, disks and partitions.
@NullMarked
package io.millrace.cli.size;

import org.jspecify.annotations.NullMarked;

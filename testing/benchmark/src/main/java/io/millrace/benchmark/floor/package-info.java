/// The floor: a trivial program that moves the same bytes as a broker, between the same sockets and
/// files. It checks nothing, has no index on disk, and understands only what the load sends. What
/// it costs is nearly all the kernel's.
@NullMarked
package io.millrace.benchmark.floor;

import org.jspecify.annotations.NullMarked;

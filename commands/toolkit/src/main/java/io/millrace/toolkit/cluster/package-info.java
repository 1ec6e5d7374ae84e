/// A local cluster of background processes, and fault injection for it.
///
/// Its state is one file in its directory ([ClusterState]). Processes are identified by pid and
/// start time, so a reused pid never gets a signal.
@NullMarked
package io.millrace.toolkit.cluster;

import org.jspecify.annotations.NullMarked;

/// Keeps long requests off the connection loops.
///
/// A request is handled on a service loop unless its `ApiDescriptor` declares its work to be
/// bounded, so a new API cannot delay Produce and Fetch. The thread that responds also encodes the
/// response.
@NullMarked
package io.millrace.server.api.offload;

import org.jspecify.annotations.NullMarked;

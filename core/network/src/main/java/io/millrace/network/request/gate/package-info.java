/// Limits on connections: how many a node, a listener and an address may have, and how many may
/// come in a second.
@NullMarked
package io.millrace.network.request.gate;

import org.jspecify.annotations.NullMarked;

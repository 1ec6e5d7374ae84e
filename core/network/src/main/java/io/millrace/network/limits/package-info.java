/// Limits on single requests: what a client may make the node allocate or compute, judged from what
/// it sent and before it is done. The request path and handlers ask; nothing here knows them.
@NullMarked
package io.millrace.network.limits;

import org.jspecify.annotations.NullMarked;

/// Limits on the memory that all clients' requests and responses take together, and the queue of
/// those that wait for it.
@NullMarked
package io.millrace.network.request.memory;

import org.jspecify.annotations.NullMarked;

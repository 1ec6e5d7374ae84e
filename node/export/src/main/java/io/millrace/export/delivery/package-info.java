/// Delivery to a receiver: a bounded queue, batching, HTTP and retries.
///
/// Threads of the node never wait for an [io.millrace.export.delivery.Outbox]; only an exporter's
/// own thread does. Dropped items are counted, and logged at most once a minute.
@NullMarked
package io.millrace.export.delivery;

import org.jspecify.annotations.NullMarked;

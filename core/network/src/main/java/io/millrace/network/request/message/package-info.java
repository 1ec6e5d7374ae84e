/// What the request path must know of each API, and Kafka's message classes do not tell in one way:
/// the table in [ApiDescriptor], errors, throttle times, and which requests may overlap.
@NullMarked
package io.millrace.network.request.message;

import org.jspecify.annotations.NullMarked;

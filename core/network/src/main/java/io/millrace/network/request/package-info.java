/// What a handler needs to answer a request: the request with its caller, and the way back.
///
/// An API is one [ApiHandler]. It is called on the loop of the connection that the request came in
/// on, must not wait there, and answers through its [Responder], now or later and from any thread.
///
/// | package | what lives there |
/// |---|---|
/// | `connection` | the path from a client's bytes to the handler, and back |
/// | `gate` | limits on connections |
/// | `memory` | the memory of all requests and responses |
/// | `message` | errors, throttle times and order of each API |
/// | `traffic` | counters, and warnings about clients |
/// | `wire` | the protocol's primitive types, and what is not this protocol |
@NullMarked
package io.millrace.network.request;

import org.jspecify.annotations.NullMarked;

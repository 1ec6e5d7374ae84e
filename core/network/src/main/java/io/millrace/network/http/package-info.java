/// The HTTP/1.1 server for metrics, probes, the management API and the console.
///
/// ```
///  Exchange --head--> HttpRoutes --> HttpRoute --body--> Handler --response--> Flow
/// ```
///
/// A route accepts or rejects a request before its body is read. Everything that a client can make
/// large is bounded by [io.millrace.network.http.Limits].
///
/// This package is outside the deterministic core: each server runs on a Netty loop of its own.
@NullMarked
package io.millrace.network.http;

import org.jspecify.annotations.NullMarked;

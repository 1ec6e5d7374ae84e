/// The console's HTTP routes: pages, and the way of a call from the socket to its handler and back.
///
/// ```
///  Exchange --head--> Guard --who?--> Door --body--> Dispatch --virtual thread--> CallHandler
///     ^                                                              |
///     +----------------------- answer, lines or a file <-------------+
/// ```
///
/// The head is judged before a byte of the body is taken. Everything that a browser can make large
/// has a limit in [io.millrace.network.http.Limits].
@NullMarked
package io.millrace.console.http;

import org.jspecify.annotations.NullMarked;

/// Counters of requests for metrics, and warnings in the log about misbehaving clients.
@NullMarked
package io.millrace.network.request.traffic;

import org.jspecify.annotations.NullMarked;

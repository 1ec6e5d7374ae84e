/// Measures a cluster's service with Kafka's own clients, for `millrace probe`.
///
/// A *check* is one write, read or commit that is due at a fixed time. It fails unless it succeeds
/// within the allowed delay, so a client that hangs fails checks without reporting anything.
@NullMarked
package io.millrace.toolkit.probe;

import org.jspecify.annotations.NullMarked;

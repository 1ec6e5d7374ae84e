/// Whether this broker may have been replaced as a leader without knowing it. Control plane.
@NullMarked
package io.millrace.replication.lease;

import org.jspecify.annotations.NullMarked;

/// The regions of brokers, and which of the links between them work. Control plane.
@NullMarked
package io.millrace.replication.region;

import org.jspecify.annotations.NullMarked;

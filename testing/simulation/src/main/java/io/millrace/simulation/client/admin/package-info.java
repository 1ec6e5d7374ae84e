/// Administrators: simulated clients that create topics, change settings, move replicas, delete
/// records and change the quorum.
@NullMarked
package io.millrace.simulation.client.admin;

import org.jspecify.annotations.NullMarked;

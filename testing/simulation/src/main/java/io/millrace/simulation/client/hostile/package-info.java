/// Hostile clients, which send malformed or greedy requests. Other clients must not notice them.
@NullMarked
package io.millrace.simulation.client.hostile;

import org.jspecify.annotations.NullMarked;

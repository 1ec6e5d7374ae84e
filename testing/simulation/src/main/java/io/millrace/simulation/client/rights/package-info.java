/// Clients who may not do everything, and those who decide what they may.
@NullMarked
package io.millrace.simulation.client.rights;

import org.jspecify.annotations.NullMarked;

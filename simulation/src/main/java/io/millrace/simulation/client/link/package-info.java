/// The applications that use linked clusters.
@NullMarked
package io.millrace.simulation.client.link;

import org.jspecify.annotations.NullMarked;

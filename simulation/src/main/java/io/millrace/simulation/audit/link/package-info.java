/// The invariants of cluster links.
@NullMarked
package io.millrace.simulation.audit.link;

import org.jspecify.annotations.NullMarked;

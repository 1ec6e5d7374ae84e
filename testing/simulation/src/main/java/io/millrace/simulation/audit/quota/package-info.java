/// Clients with quotas are held to them, and to nothing else.
@NullMarked
package io.millrace.simulation.audit.quota;

import org.jspecify.annotations.NullMarked;

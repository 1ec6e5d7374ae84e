/// Invariants over topics and settings: what administrators were told must stay true.
@NullMarked
package io.millrace.simulation.audit.admin;

import org.jspecify.annotations.NullMarked;

/// Invariants over transactions: what applications wrote, read and copied in them.
@NullMarked
package io.millrace.simulation.audit.transaction;

import org.jspecify.annotations.NullMarked;

/// Serves the limits of prefixes, and each caller's own rights. Control plane.
@NullMarked
package io.millrace.management.team;

import org.jspecify.annotations.NullMarked;

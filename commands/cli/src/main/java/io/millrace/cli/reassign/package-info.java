/// Reassignments as several commands need them: a plan is shown first, then done with `--execute`,
/// throttled and watched. The plans come from [io.millrace.admin.balance].
@NullMarked
package io.millrace.cli.reassign;

import org.jspecify.annotations.NullMarked;

/// Previews of changes. `--dry-run` and the dialogs of the console show the same plan.
@NullMarked
package io.millrace.admin.plan;

import org.jspecify.annotations.NullMarked;

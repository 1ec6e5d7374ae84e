/// Backups, and the plans and operations that restore a cluster or its quorum.
@NullMarked
package io.millrace.admin.recovery;

import org.jspecify.annotations.NullMarked;

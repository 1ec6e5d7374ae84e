/// Backups of a cluster's definitions and group offsets, which complete the records in the tier
/// store (decision 45). Reading and restoring them needs no store. Runs on the loop `backup`.
@NullMarked
package io.millrace.tiering.backup;

import org.jspecify.annotations.NullMarked;

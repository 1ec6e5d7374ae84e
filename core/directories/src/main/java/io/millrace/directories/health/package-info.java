/// Detects disks that hang or are slow.
@NullMarked
package io.millrace.directories.health;

import org.jspecify.annotations.NullMarked;

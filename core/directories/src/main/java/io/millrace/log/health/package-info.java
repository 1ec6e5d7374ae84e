/// Detects disks that hang or are slow.
@NullMarked
package io.millrace.log.health;

import org.jspecify.annotations.NullMarked;

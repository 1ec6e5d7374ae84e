/// The context of a running command: its streams, deadline and progress, and failures with a
/// remedy.
///
/// The subpackages do the work of the `millrace` commands. They may block, start threads and read
/// the clock.
@NullMarked
package io.millrace.toolkit;

import org.jspecify.annotations.NullMarked;
